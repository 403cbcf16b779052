package dev.lockstep.apps.ledger;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.lockstep.api.MessageContext;
import dev.lockstep.api.Permissions;
import dev.lockstep.protocol.bytes.Bytes;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.NullMarked;

/**
 * What a blinded entry commits to: a salt, a digest of the caller's user, and the plain hashes of
 * the command and the result.
 *
 * <p>The archive has a header before each such command. It is the opening with the batch's seed in
 * place of the salt, and the user's digest unsalted. The salt is a hash of that seed, so it tells
 * nothing about other entries.
 */
@NullMarked
final class Opening {
  /** The length of an opening, and of a header. */
  static final int BYTES = 96;

  private static final int SALT_BYTES = 2 * Long.BYTES;
  private static final int USER_BYTES = 16;
  private static final int HASHES_AT = SALT_BYTES + USER_BYTES;
  private static final byte[] LABEL = "LOCKSTEP-LEDGER-SALT".getBytes(US_ASCII);
  private static final byte[] NO_USER = new byte[USER_BYTES];

  private final byte[] bytes;

  /** Copies an opening, which proves nothing until it {@link #fits} an entry. */
  Opening(byte[] source, int offset) {
    bytes = Arrays.copyOfRange(source, offset, offset + BYTES);
  }

  /** The header of an entry with plain hashes. */
  static byte[] header(Entry plain) {
    MessageContext.BatchContext batch = plain.context().batch();
    Permissions caller = plain.context().permissionsOrNull();
    return ByteBuffer.allocate(BYTES)
        .putLong(batch.nonceSeed())
        .putLong(batch.seedExtension())
        .put(digestOf(caller == null ? "" : caller.enrolment().user()))
        .put(plain.commandHash().array())
        .put(plain.resultHash().array())
        .array();
  }

  /** The opening that follows from an entry's header, which starts at this offset. */
  static Opening ofHeader(Entry entry, byte[] archived, int offset) {
    byte[] place =
        ByteBuffer.allocate(LABEL.length + SALT_BYTES + Long.BYTES + Integer.BYTES + 1)
            .put(LABEL)
            .put(archived, offset, SALT_BYTES)
            .putLong(entry.context().instance())
            .putInt(entry.context().position())
            .put((byte) entry.kind().ordinal())
            .array();
    Opening opening = new Opening(archived, offset);
    System.arraycopy(Merkle.sha256(place), 0, opening.bytes, 0, SALT_BYTES);
    byte[] user = opening.saltedUser(Arrays.copyOfRange(opening.bytes, SALT_BYTES, HASHES_AT));
    System.arraycopy(user, 0, opening.bytes, SALT_BYTES, USER_BYTES);
    return opening;
  }

  /** Opens a blinded entry with its header, which also gives the context its seed back. */
  static Entry openWithSeed(Entry blinded, byte[] header) {
    ByteBuffer seed = ByteBuffer.wrap(header);
    MessageContext at = blinded.context();
    return ofHeader(blinded, header, 0)
        .open(
            blinded,
            new MessageContext(
                at.batch().withSeed(seed.getLong(), seed.getLong()),
                at.client(),
                at.session(),
                at.sequence(),
                at.position()));
  }

  private static byte[] digestOf(String user) {
    return user.isEmpty()
        ? NO_USER
        : Arrays.copyOf(Merkle.sha256(user.getBytes(UTF_8)), USER_BYTES);
  }

  /** The entry for the tree. Its command begins with the header. */
  Entry blind(Entry plain) {
    return new Entry(
        plain.kind(),
        plain.context(),
        plain.commandOffset() - BYTES,
        plain.commandLength() + BYTES,
        salted(0),
        salted(1),
        true);
  }

  boolean fits(Entry entry) {
    return entry.isBlinded()
        && entry.commandHash().equals(salted(0))
        && entry.resultHash().equals(salted(1));
  }

  /** The plain form of an entry that this {@link #fits}. */
  Entry open(Entry blinded) {
    return open(blinded, blinded.context());
  }

  private Entry open(Entry blinded, MessageContext context) {
    return new Entry(
        blinded.kind(),
        context,
        blinded.commandOffset() + BYTES,
        blinded.commandLength() - BYTES,
        new Bytes(hash(0)),
        new Bytes(hash(1)));
  }

  /** Whether the call was made on behalf of this user. */
  boolean isOf(String user) {
    return Arrays.equals(bytes, SALT_BYTES, HASHES_AT, saltedUser(digestOf(user)), 0, USER_BYTES);
  }

  /** So that the receipts of one user cannot be linked. */
  private byte[] saltedUser(byte[] digest) {
    return Merkle.sha256(
        ByteBuffer.allocate(HASHES_AT).put(bytes, 0, SALT_BYTES).put(digest).array());
  }

  byte[] encode() {
    return bytes.clone();
  }

  /** 0 for the command's, and 1 for the result's. */
  private byte[] hash(int which) {
    int from = HASHES_AT + which * Merkle.HASH_BYTES;
    return Arrays.copyOfRange(bytes, from, from + Merkle.HASH_BYTES);
  }

  private Bytes salted(int which) {
    ByteBuffer input = ByteBuffer.allocate(1 + HASHES_AT + Merkle.HASH_BYTES);
    input.put((byte) which).put(bytes, 0, HASHES_AT).put(hash(which));
    return new Bytes(Merkle.sha256(input.array()));
  }
}
