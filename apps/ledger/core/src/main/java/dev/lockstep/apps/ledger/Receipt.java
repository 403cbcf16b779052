package dev.lockstep.apps.ledger;

import dev.lockstep.config.Trust;
import dev.lockstep.crypto.SignedNote;
import dev.lockstep.crypto.VerificationException;
import dev.lockstep.protocol.bytes.Encoder;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Proves offline that an entry is in a group's ledger. Its text is a c2sp.org/tlog-proof with the
 * entry as its extra data. The opening of a blinded entry may follow it there.
 */
@NullMarked
public final class Receipt {
  static final String FIRST_LINE = "c2sp.org/tlog-proof@v1";
  private static final int MAX_PATH = 63;

  private final long index;
  private final byte[] entry;
  private final @Nullable Opening opening;
  private final List<byte[]> path;
  private final SignedNote checkpoint;

  Receipt(
      long index,
      byte[] entry,
      @Nullable Opening opening,
      List<byte[]> path,
      SignedNote checkpoint) {
    this.opening = opening;
    this.index = index;
    this.entry = entry;
    this.path = path;
    this.checkpoint = checkpoint;
  }

  /**
   * Reads what {@link #toString} writes. The result proves nothing until it is verified.
   *
   * @throws VerificationException if it is malformed
   */
  public static Receipt parse(String text) {
    if (!text.startsWith(FIRST_LINE + "\n")) {
      throw new VerificationException("it does not start with the line " + FIRST_LINE);
    }
    int split = text.indexOf("\n\n");
    List<String> lines = List.of(text.substring(0, Math.max(0, split)).split("\n", -1));
    if (lines.size() < 3
        || lines.size() > 3 + MAX_PATH
        || !lines.get(1).startsWith("extra ")
        || !lines.get(2).matches("index (?:" + TreeHead.NUMBER + ")")) {
      throw new VerificationException("it is not an entry, an index, a path and a checkpoint");
    }
    List<byte[]> path = lines.stream().skip(3).map(SignedNote::base64).toList();
    if (path.stream().anyMatch(hash -> hash.length != Merkle.HASH_BYTES)) {
      throw new VerificationException("a line of its path is not a SHA-256 hash");
    }
    byte[] extra = SignedNote.base64(lines.get(1).substring("extra ".length()));
    boolean isOpened = extra.length == Entry.BYTES + Opening.BYTES;
    return new Receipt(
        Long.parseLong(lines.get(2).substring("index ".length())),
        isOpened ? Arrays.copyOf(extra, Entry.BYTES) : extra,
        isOpened ? new Opening(extra, Entry.BYTES) : null,
        path,
        SignedNote.parse(text.substring(split + 2)));
  }

  /** The position of the entry in the ledger, from 0. */
  public long index() {
    return index;
  }

  /** What it claims, before it is verified. */
  Entry claimed() {
    Entry leaf = Entry.decode(entry);
    return opening == null ? leaf : opening.open(leaf);
  }

  /** Whether it lacks the opening of its entry, and so proves no command and no result. */
  public boolean isBlinded() {
    return opening == null && Entry.decode(entry).isBlinded();
  }

  /**
   * This receipt with the opening of an earlier one, for a holder that is neither its caller nor an
   * auditor.
   *
   * @throws VerificationException if the other is damaged, or a receipt for another entry
   */
  public Receipt renewing(Receipt earlier) {
    if (!Arrays.equals(entry, earlier.entry)) {
      throw new VerificationException(
          "the earlier receipt is not for entry " + index + " of this ledger");
    } else if (earlier.opening != null && !earlier.opening.fits(Entry.decode(entry))) {
      throw new VerificationException("the opening in the earlier receipt is damaged");
    }
    return opening != null ? this : new Receipt(index, entry, earlier.opening, path, checkpoint);
  }

  /**
   * Checks the group's signatures and the path. Compare the entry with your command and result. It
   * stays {@linkplain Entry#isBlinded blinded} in a receipt that neither its caller nor an auditor
   * has fetched.
   *
   * @throws VerificationException with the reason if the receipt is not valid
   */
  public Entry verify(Trust trust) {
    trust.cutOf(checkpoint).ifPresent(this::refuseAsCut);
    TreeHead head = TreeHead.verify(checkpoint, trust);
    byte[] leaf = Merkle.leaf(entry, 0, entry.length);
    if (!Merkle.isIncluded(index, head.size(), leaf, path, head.root().array())) {
      throw new VerificationException("its entry is not at that index of the signed tree");
    }
    Entry proven = Entry.decode(entry);
    if (opening != null && !opening.fits(proven)) {
      throw new VerificationException("its hashes are not those that its entry commits to");
    }
    return opening == null ? proven : opening.open(proven);
  }

  private void refuseAsCut(long instance) {
    long own = Entry.decode(entry).context().instance();
    throw new VerificationException(
        "the receipt is from before a restore, which kept the ledger up to instance %d. It names instance %d, "
                .formatted(instance, own)
            + (own <= instance
                ? "which was kept: 'lockstep ledger receipt DIR " + index + "' gives a new receipt"
                : "which was discarded"));
  }

  /** The text for a {@code .tlog-proof} file, to be stored in UTF-8. */
  @Override
  public String toString() {
    Base64.Encoder base64 = Base64.getEncoder();
    StringBuilder out = new StringBuilder(FIRST_LINE);
    byte[] extra =
        new Encoder()
            .raw(entry)
            .raw(opening == null ? new byte[0] : opening.encode())
            .toByteArray();
    out.append("\nextra ").append(base64.encodeToString(extra));
    out.append("\nindex ").append(index).append('\n');
    path.forEach(hash -> out.append(base64.encodeToString(hash)).append('\n'));
    return out.append('\n').append(checkpoint).toString();
  }
}
