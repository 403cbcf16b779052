package dev.lockstep.crypto;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.Console;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.jce.provider.BouncyCastleProvider;
import org.bouncycastle.openssl.PKCS8Generator;
import org.bouncycastle.openssl.jcajce.JceOpenSSLPKCS8EncryptorBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.pkcs.PKCS8EncryptedPrivateKeyInfo;
import org.bouncycastle.pkcs.PKCS8EncryptedPrivateKeyInfoBuilder;
import org.bouncycastle.pkcs.PKCSException;
import org.bouncycastle.pkcs.jcajce.JcePKCSPBEInputDecryptorProviderBuilder;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Encrypted PKCS#8 files, as {@code openssl pkcs8 -topk8} writes them, for the keys that people use
 * by hand: a manager's and the client authority's.
 *
 * <p>The passphrase comes from the terminal, or from the file that {@value #VARIABLE} or the system
 * property {@value #PROPERTY} names. That file may hold the passphrases of several keys, one on
 * each line.
 */
@NullMarked
public final class Passphrases {
  static final String ENCRYPTED_KEY = "ENCRYPTED PRIVATE KEY";

  private static final String VARIABLE = "LOCKSTEP_PASSPHRASE_FILE";
  private static final String PROPERTY = "lockstep.passphrase.file";
  private static final int ITERATIONS = 600_000;
  private static final int MAX_FILE_BYTES = 4096;

  private Passphrases() {}

  /** The PKCS#8 bytes of a key file, which may be encrypted. */
  static byte[] unlock(Path file) throws IOException {
    if (!Pem.holds(file, ENCRYPTED_KEY)) {
      return Pem.read(file, Pem.PRIVATE_KEY);
    }
    PKCS8EncryptedPrivateKeyInfo encrypted;
    try {
      encrypted = new PKCS8EncryptedPrivateKeyInfo(Pem.read(file, ENCRYPTED_KEY));
    } catch (IOException e) {
      throw new IOException(file + " is a damaged encrypted key", e);
    }
    PKCSException last = null;
    for (char[] passphrase : candidates(file)) {
      try {
        return encrypted
            .decryptPrivateKeyInfo(
                new JcePKCSPBEInputDecryptorProviderBuilder()
                    .setProvider(new BouncyCastleProvider())
                    .build(passphrase))
            .getEncoded();
      } catch (PKCSException wrong) {
        last = wrong;
      }
    }
    throw new IOException(file + " is encrypted, and the passphrase is wrong", last);
  }

  private static List<char[]> candidates(Path key) throws IOException {
    String named = System.getProperty(PROPERTY, System.getenv(VARIABLE));
    if (named != null) {
      return read(Path.of(named));
    }
    Console console = Terminals.console();
    char[] typed = console == null ? null : console.readPassword("Passphrase of %s: ", key);
    if (typed == null) {
      throw new IOException(
          key
              + " is encrypted; run the command on a terminal, or set "
              + VARIABLE
              + " to a file with the passphrase");
    }
    return List.of(typed);
  }

  /** The lines of a file of passphrases that are not empty; at least one. */
  public static List<char[]> read(Path file) throws IOException {
    Pem.requireNoFolder(file);
    byte[] bytes;
    try (InputStream in = Files.newInputStream(file)) {
      bytes = in.readNBytes(MAX_FILE_BYTES + 1);
    }
    String text = new String(bytes, UTF_8).replace("\uFEFF", "");
    if (bytes.length > MAX_FILE_BYTES
        || text.isBlank()
        || text.contains("\uFFFD")
        || text.contains("\0")) {
      throw new IOException(file + " must hold a passphrase, as UTF-8 text of at most 4 KiB");
    }
    return text.lines().filter(line -> !line.isEmpty()).map(String::toCharArray).toList();
  }

  /**
   * Replaces a key file atomically with one that has this passphrase, or none.
   *
   * @throws IOException with one sentence, also if the old passphrase is wrong
   */
  public static void change(Path file, char @Nullable [] passphrase) throws IOException {
    byte[] key = unlock(file);
    Path fresh = file.resolveSibling(file.getFileName() + ".tmp");
    Files.deleteIfExists(fresh);
    if (passphrase == null) {
      Pem.writePrivate(fresh, Pem.PRIVATE_KEY, key);
    } else {
      Pem.writePrivate(fresh, ENCRYPTED_KEY, encrypt(file, key, passphrase));
    }
    DurableMove.replace(fresh, file);
  }

  private static byte[] encrypt(Path file, byte[] key, char[] passphrase) throws IOException {
    try {
      return new PKCS8EncryptedPrivateKeyInfoBuilder(PrivateKeyInfo.getInstance(key))
          .build(
              new JceOpenSSLPKCS8EncryptorBuilder(PKCS8Generator.AES_256_CBC)
                  .setProvider(new BouncyCastleProvider())
                  .setPRF(PKCS8Generator.PRF_HMACSHA256)
                  .setIterationCount(ITERATIONS)
                  .setPassword(passphrase)
                  .build())
          .getEncoded();
    } catch (OperatorCreationException | IllegalArgumentException e) {
      throw new IOException(file + " cannot be encrypted: " + e.getMessage(), e);
    }
  }
}
