package dev.lockstep.crypto;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.crypto.Signer;
import java.io.IOException;
import java.nio.file.Path;
import java.security.interfaces.EdECPrivateKey;

/**
 * What a manager of a group has: with enough of these the group is changed while it runs.
 *
 * @param key Ed25519
 */
public record ManagerKey(EdECPrivateKey key) {
  /** Makes a new one. */
  public static ManagerKey generate() {
    return new ManagerKey((EdECPrivateKey) KeyPairs.ed25519().getPrivate());
  }

  /** As views name it. */
  public Bytes publicKey() {
    return SigningPublicKey.of(key).raw();
  }

  public Signer signer() {
    return new ReplicaSigner(key, SignatureProvider.best());
  }

  /** Writes a file that its owner only can read. */
  public void write(Path file) throws IOException {
    Pem.writePrivate(file, Pem.PRIVATE_KEY, key.getEncoded());
  }

  /**
   * Reads what {@link #write} wrote.
   *
   * @throws IOException with a sentence that names the file and what is wrong with it
   */
  public static ManagerKey load(Path file) throws IOException {
    return new ManagerKey((EdECPrivateKey) Pem.unlockPrivateKey(file, "Ed25519"));
  }

  /** Shows no key. */
  @Override
  public String toString() {
    return "manager with the public key " + SigningPublicKey.of(key);
  }
}
