package dev.lockstep.apps.ledger;

import dev.lockstep.api.Attesting;
import dev.lockstep.config.Trust;
import dev.lockstep.crypto.SignedNote;
import dev.lockstep.crypto.VerificationException;
import dev.lockstep.protocol.bytes.Bytes;
import java.util.Base64;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * The size and the root of a ledger, with the note that attests them. The note is a checkpoint in
 * the sense of c2sp.org/tlog-checkpoint.
 */
@NullMarked
public record TreeHead(long size, Bytes root, SignedNote note) {
  static final String TOPIC = "ledger";
  static final String NUMBER = "0|[1-9][0-9]{0,16}";

  static Attesting.Statement statement(long size, byte[] root) {
    return new Attesting.Statement(
        TOPIC, List.of(Long.toString(size), Base64.getEncoder().encodeToString(root)));
  }

  /** Reads the note without checking its signatures. */
  static TreeHead of(SignedNote note) {
    List<String> lines = note.lines();
    if (lines.size() == 3 && lines.get(1).matches(NUMBER)) {
      long size = Long.parseLong(lines.get(1));
      byte[] root = SignedNote.base64(lines.get(2));
      if (Frontier.isSize(size) && root.length == Merkle.HASH_BYTES) {
        return new TreeHead(size, new Bytes(root), note);
      }
    }
    throw new VerificationException("the checkpoint is not an origin, a size and a root hash");
  }

  /**
   * Reads a note that the trusted group has signed.
   *
   * @throws VerificationException with the reason if it has not
   */
  public static TreeHead verify(SignedNote note, Trust trust) {
    try {
      trust.verify(note, TOPIC);
    } catch (VerificationException e) {
      int signedIn = trust.signingView(note).orElse(Integer.MAX_VALUE);
      throw signedIn < trust.view().id()
          ? new EarlierViewException(signedIn, trust.view().id())
          : e;
    }
    return of(note);
  }

  /** Whether a tree has this head as one of its earlier ones, or as its own. */
  boolean isPrefixOf(Tree tree) {
    return size == 0
        || (size <= tree.size()
            && Merkle.isConsistent(
                size,
                tree.size(),
                tree.consistencyProof(size),
                root.array(),
                tree.root(tree.size())));
  }
}
