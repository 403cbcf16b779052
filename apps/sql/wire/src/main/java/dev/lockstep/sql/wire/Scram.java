package dev.lockstep.sql.wire;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.sql.SQLException;
import java.util.Base64;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.crypto.Mac;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.NullMarked;

/** The server's side of SCRAM-SHA-256 (RFC 5802 and 7677), without channel binding. Thread-safe. */
@NullMarked
final class Scram {
  private static final String MECHANISM = "SCRAM-SHA-256";
  private static final int ITERATIONS = 4096;
  private static final Pattern FIRST = Pattern.compile("([ny],,)(n=[^,]*,r=([!-+\\--~]+)(?:,.*)?)");
  private static final Pattern LAST =
      Pattern.compile("(c=([^,]*),r=([^,]*)(?:,.*)?),p=([A-Za-z0-9+/]{43}=)");
  private static final Base64.Encoder BASE64 = Base64.getEncoder();

  private final SecureRandom random = new SecureRandom();
  private final byte[] salt = randomBytes();
  private final byte[] clientKey;
  private final byte[] storedKey;
  private final byte[] serverKey;

  /** The password is ASCII, so it needs no normalization. */
  Scram(String password) {
    try {
      byte[] salted =
          SecretKeyFactory.getInstance("PBKDF2WithHmacSHA256")
              .generateSecret(new PBEKeySpec(password.toCharArray(), salt, ITERATIONS, 256))
              .getEncoded();
      clientKey = hmac(salted, "Client Key");
      storedKey = MessageDigest.getInstance("SHA-256").digest(clientKey);
      serverKey = hmac(salted, "Server Key");
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("the JVM lacks PBKDF2 with SHA-256", e);
    }
  }

  /** Returns if the client knows the password. */
  void authenticate(Link link) throws IOException, SQLException {
    FrontendMessage initial = ask(link, link.begin('R').int32(10).string(MECHANISM).int8(0));
    boolean isScram = initial.string().equals(MECHANISM);
    Matcher first = FIRST.matcher(FrontendMessage.text(initial.bytes(initial.int32())));
    if (!isScram || !first.matches()) {
      throw Errors.malformed("malformed SCRAM message");
    }
    String nonce = first.group(3) + BASE64.encodeToString(randomBytes());
    String challenge = "r=" + nonce + ",s=" + BASE64.encodeToString(salt) + ",i=" + ITERATIONS;
    Matcher last =
        LAST.matcher(
            FrontendMessage.text(
                ask(link, link.begin('R').int32(11).bytes(challenge.getBytes(UTF_8)))
                    .body()
                    .array()));
    if (!last.matches()
        || !last.group(2).equals(BASE64.encodeToString(first.group(1).getBytes(UTF_8)))
        || !last.group(3).equals(nonce)) {
      throw Errors.malformed("malformed SCRAM message");
    }
    String exchange = first.group(2) + "," + challenge + "," + last.group(1);
    byte[] proof = hmac(storedKey, exchange);
    for (int i = 0; i < proof.length; i++) {
      proof[i] ^= clientKey[i];
    }
    if (!MessageDigest.isEqual(proof, Base64.getDecoder().decode(last.group(4)))) {
      throw Errors.of("28P01", "password authentication failed");
    }
    link.begin('R')
        .int32(12)
        .bytes(("v=" + BASE64.encodeToString(hmac(serverKey, exchange))).getBytes(UTF_8))
        .send();
  }

  private static FrontendMessage ask(Link link, Link.Outgoing question)
      throws IOException, SQLException {
    question.send();
    link.flush();
    FrontendMessage answer = link.next();
    if (answer.type() != 'p') {
      throw Errors.malformed("expected a SASL response");
    }
    return answer;
  }

  private byte[] randomBytes() {
    byte[] bytes = new byte[18];
    random.nextBytes(bytes);
    return bytes;
  }

  private static byte[] hmac(byte[] key, String text) {
    try {
      Mac mac = Mac.getInstance("HmacSHA256");
      mac.init(new SecretKeySpec(key, "HmacSHA256"));
      return mac.doFinal(text.getBytes(UTF_8));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every JVM has HmacSHA256", e);
    }
  }
}
