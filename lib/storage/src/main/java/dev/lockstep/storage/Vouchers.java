package dev.lockstep.storage;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.bytes.CodecLimits;
import dev.lockstep.protocol.bytes.DecodeException;
import dev.lockstep.protocol.bytes.Decoder;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.bytes.Encoder;
import dev.lockstep.protocol.ledger.ProvenViews;
import dev.lockstep.protocol.message.Statements;
import dev.lockstep.protocol.view.View;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/**
 * Members' signatures on the hash of a checkpoint (RULES 51), in the file {@value #FILE} beside it.
 *
 * @param signatures by replica
 */
@NullMarked
public record Vouchers(long instance, SortedMap<Integer, Bytes> signatures) {
  public static final String FILE = "vouchers";

  private static final int VERSION = 1;
  private static final int MAX_BYTES = 64 << 10;

  /** Empty if there is no such file, or it is cut short or damaged. */
  public static Optional<Vouchers> read(Path directory) throws IOException {
    Decoder in =
        CheckedFile.read(Disk.SYSTEM, directory.resolve(FILE), VERSION, MAX_BYTES).orElse(null);
    if (in == null) {
      return Optional.empty();
    }
    try {
      Vouchers read = new Vouchers(in.i64(), new TreeMap<>());
      while (in.remaining() > 0) {
        read.signatures.put(in.i32(), in.bytes(CodecLimits.DEFAULTS.signatureBytes(), "signature"));
      }
      return Optional.of(read);
    } catch (DecodeException e) {
      return Optional.empty();
    }
  }

  /** Replaces the file. */
  public void write(Path directory) throws IOException {
    Encoder out = new Encoder().i64(instance);
    signatures.forEach((replica, signature) -> out.i32(replica).bytes(signature));
    CheckedFile.write(Disk.SYSTEM, directory.resolve(FILE), VERSION, out);
  }

  /** The members of the instance's view who have signed this hash. */
  public List<Integer> signers(Digest hash, ProvenViews views) {
    byte[] statement = Statements.state(views.domains().at(instance), instance, hash);
    return signatures.entrySet().stream()
        .filter(each -> views.at(instance).contains(each.getKey()))
        .filter(each -> views.verifier().replica(each.getKey(), statement, each.getValue()))
        .map(Map.Entry::getKey)
        .toList();
  }

  /** Those of the signers that are members of the view. */
  public static List<Integer> membersAmong(Collection<Integer> signers, View view) {
    return signers.stream().filter(view::contains).toList();
  }

  /**
   * Whether one of the signers is correct by the word of this view. For a backup it must be the
   * view of its last instance: a forger chooses its checkpoint, and with it that checkpoint's view.
   */
  public static boolean suffice(Collection<Integer> signers, View view) {
    return membersAmong(signers, view).size() > view.faults();
  }

  /**
   * Deletes a replica's vouchers if too few of their signers are members now, so that it collects
   * new ones when it is asked.
   */
  public static void dropIfOutdated(Path data, View newest) throws IOException {
    if (read(data).filter(old -> !suffice(old.signatures.keySet(), newest)).isPresent()) {
      Disk.SYSTEM.delete(data.resolve(FILE));
    }
  }
}
