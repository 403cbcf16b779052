package dev.lockstep.crypto;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.bytes.Encoder;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import org.jspecify.annotations.NullMarked;

/** A named Ed25519 key that verifies {@link SignedNote}s. Thread-safe. */
@NullMarked
public final class NoteKey {
  /** The length of a signature without its key id. */
  public static final int SIGNATURE_BYTES = 64;

  private static final int ED25519 = 1;

  /** Choosing a provider tests it, which takes far longer than making a key. */
  private static final SignatureProvider PROVIDER = SignatureProvider.best();

  private final String name;
  private final byte[] typedKey;
  private final int id;
  private final SignatureProvider.Check check;

  public NoteKey(String name, SigningPublicKey key) {
    this.name = name;
    typedKey = new Encoder().u8(ED25519).raw(key.raw().array()).toByteArray();
    Digest hash = new Encoder().raw((name + "\n").getBytes(UTF_8)).raw(typedKey).hash();
    id = (int) (hash.a() >>> Integer.SIZE);
    check = PROVIDER.ed25519Check(key.toPublicKey());
  }

  /** The key under the name that a replica has in one generation of its group. */
  public static NoteKey ofReplica(Digest generation, int replica, SigningPublicKey key) {
    return new NoteKey(prefix(generation) + "replica-" + replica, key);
  }

  /** The start of a group's key names, and of the first line of its notes. */
  public static String prefix(Digest generation) {
    return "lockstep/"
        + HexFormat.of().formatHex(new Encoder(Digest.BYTES).digest(generation).toByteArray())
        + "/";
  }

  /** The line for a signature by this key. */
  public SignedNote.Signature line(byte[] signature) {
    return new SignedNote.Signature(
        name, new Bytes(new Encoder().i32(id).raw(signature).toByteArray()));
  }

  /** Whether the line has this key's name and id. */
  public boolean isNamedBy(SignedNote.Signature line) {
    return line.name().equals(name) && ByteBuffer.wrap(line.bytes().array()).getInt() == id;
  }

  /** Whether the line is this key's signature of the text. */
  public boolean verifies(String text, SignedNote.Signature line) {
    byte[] bytes = line.bytes().array();
    return bytes.length == Integer.BYTES + SIGNATURE_BYTES
        && isNamedBy(line)
        && check.verify(
            text.getBytes(UTF_8), Arrays.copyOfRange(bytes, Integer.BYTES, bytes.length));
  }

  /** The standard text form, which other verifiers read: name+id+key. */
  @Override
  public String toString() {
    return "%s+%08x+%s".formatted(name, id, Base64.getEncoder().encodeToString(typedKey));
  }
}
