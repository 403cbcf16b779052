package dev.lockstep.protocol.crypto;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.view.View;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/**
 * Makes and checks the signatures of ACCEPTs. Deferred ones share a signature, which is followed by
 * the path in their {@link StatementTree} (RULES 66). Not thread-safe.
 */
@NullMarked
public final class AcceptSignatures {
  /** The length of a replica's signature, in every scheme. */
  public static final int BYTES = 64;

  private record Signed(Bytes statement, Bytes signature) {}

  private final Verifier verifier;

  /** The last valid signature of each replica. Its next ACCEPT often has the same one. */
  private final Map<Integer, Signed> last = new HashMap<>();

  public AcceptSignatures(Verifier verifier) {
    this.verifier = verifier;
  }

  /**
   * Signs once for all statements. A single one gets a path too, which shows that it was deferred.
   *
   * @param statements 1 to {@link StatementTree#MOST}
   */
  public static List<Bytes> signTogether(Signer signer, List<byte[]> statements) {
    byte[] first = statements.getFirst();
    StatementTree tree =
        new StatementTree(statements.size() == 1 ? List.of(first, first) : statements);
    Bytes signature = signer.sign(tree.root());
    return IntStream.range(0, statements.size())
        .mapToObj(position -> tree.withPath(signature, position))
        .toList();
  }

  /** Whether the signature claims to be that of a deferred ACCEPT. */
  public static boolean hasPath(Bytes signature) {
    return signature.length() > BYTES;
  }

  /** Whether every member of the view can check a signature of this form. */
  public static boolean fits(View view, Bytes signature) {
    return !hasPath(signature) || view.hasFastPath();
  }

  /** Whether the replica has signed the statement, alone or with others. */
  public boolean isValid(int replica, byte[] statement, Bytes signature) {
    if (!hasPath(signature)) {
      return verifier.replica(replica, statement, signature);
    }
    byte[] root = StatementTree.rootOrNull(statement, signature.array(), BYTES);
    if (root == null) {
      return false;
    }
    Signed signed = new Signed(new Bytes(root), new Bytes(Arrays.copyOf(signature.array(), BYTES)));
    if (signed.equals(last.get(replica)) || verifier.replica(replica, root, signed.signature)) {
      last.put(replica, signed);
      return true;
    }
    return false;
  }
}
