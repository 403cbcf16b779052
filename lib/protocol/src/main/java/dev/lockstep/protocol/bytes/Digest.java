package dev.lockstep.protocol.bytes;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.Provider;
import java.util.Optional;
import java.util.ServiceConfigurationError;
import java.util.ServiceLoader;

/**
 * A SHA-256 digest as a value. Held as four longs: comparing and hashing digests is the most
 * frequent thing that the protocol does.
 */
public record Digest(long a, long b, long c, long d) implements Comparable<Digest> {
  public static final int BYTES = 32;

  /** The digest that stands for "nothing yet", for example the header before the first instance. */
  public static final Digest ZERO = new Digest(0, 0, 0, 0);

  private static final byte[] EMPTY = new byte[0];

  // In a young Java machine the JDK's own SHA-256 takes fifty times as long as native code, and
  // hashing is most of what a new group does. So native code is used where the class path has it;
  // Java finds it as a service, and nothing here depends on it.
  private static final Optional<Provider> NATIVE = nativeProvider();

  /** For no more bytes than these, the call of native code takes longer than the JDK's hashing. */
  private static final int FEW_BYTES = 256;

  private static final ThreadLocal<MessageDigest> FOR_MANY =
      ThreadLocal.withInitial(() -> sha256(NATIVE));
  private static final ThreadLocal<MessageDigest> FOR_FEW =
      ThreadLocal.withInitial(() -> sha256(Optional.empty()));

  private static Optional<Provider> nativeProvider() {
    try {
      return ServiceLoader.load(Provider.class).stream()
          .filter(found -> found.type().getSimpleName().equals("AmazonCorrettoCryptoProvider"))
          .map(ServiceLoader.Provider::get)
          .filter(provider -> provider.getService("MessageDigest", "SHA-256") != null)
          .findFirst();
    } catch (ServiceConfigurationError | RuntimeException | LinkageError e) {
      return Optional.empty(); // built for another platform: the JDK's will do
    }
  }

  private static MessageDigest sha256(Optional<Provider> provider) {
    try {
      return provider.isPresent()
          ? MessageDigest.getInstance("SHA-256", provider.get())
          : MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every Java platform must offer SHA-256", e);
    }
  }

  /** The SHA-256 digest of the first {@code length} bytes of {@code bytes}. */
  public static Digest hash(byte[] bytes, int length) {
    return hash(bytes, length, EMPTY, 0, 0);
  }

  /** The same of so many bytes from a position on. */
  public static Digest hash(byte[] bytes, int from, int length) {
    return hash(EMPTY, 0, bytes, from, length);
  }

  /** The same of these bytes followed by some of {@code more}, without copying them together. */
  static Digest hash(byte[] bytes, int length, byte[] more, int from, int moreLength) {
    MessageDigest sha = (moreLength > FEW_BYTES - length ? FOR_MANY : FOR_FEW).get();
    sha.update(bytes, 0, length);
    sha.update(more, from, moreLength);
    return BigEndian.digest(sha.digest(), 0);
  }

  public static Digest hash(byte[] bytes) {
    return hash(bytes, bytes.length);
  }

  // By hand, as in ClientId and Reference: what a record is given goes through method handles that
  // are not inlined where records are nested.
  @Override
  public boolean equals(Object other) {
    return other instanceof Digest that && a == that.a && b == that.b && c == that.c && d == that.d;
  }

  @Override
  public int hashCode() {
    return Long.hashCode(a);
  }

  @Override
  public int compareTo(Digest other) {
    int byA = Long.compareUnsigned(a, other.a);
    if (byA != 0) {
      return byA;
    }
    int byB = Long.compareUnsigned(b, other.b);
    if (byB != 0) {
      return byB;
    }
    int byC = Long.compareUnsigned(c, other.c);
    return byC != 0 ? byC : Long.compareUnsigned(d, other.d);
  }

  /** Eight hexadecimal digits, enough to tell digests apart in a trace. */
  @Override
  public String toString() {
    return String.format("%08x", (int) (a >>> 32));
  }
}
