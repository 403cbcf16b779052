package dev.lockstep.crypto;

import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.PublicKey;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentVerifierProviderBuilder;
import org.bouncycastle.pkcs.PKCSException;
import org.bouncycastle.pkcs.jcajce.JcaPKCS10CertificationRequest;

/**
 * What somebody sends who wants to be a client and keeps his key to himself: a certificate signing
 * request (PKCS#10), as other programs make it too.
 */
public final class ClientRequest {
  private ClientRequest() {}

  /**
   * The key in the file, whose holder has signed the request.
   *
   * @throws IOException with a sentence that names the file and what is wrong with it
   */
  public static PublicKey read(Path file) throws IOException {
    byte[] bytes = Pem.read(file, Pem.REQUEST);
    try {
      JcaPKCS10CertificationRequest request = new JcaPKCS10CertificationRequest(bytes);
      PublicKey key = request.getPublicKey();
      ClientKey.of(key);
      if (request.isSignatureValid(new JcaContentVerifierProviderBuilder().build(key))) {
        return key;
      }
    } catch (GeneralSecurityException
        | OperatorCreationException
        | PKCSException
        | IOException
        | IllegalArgumentException e) {
      throw new IOException(
          file + " is not a certificate signing request for a P-256 key: " + e.getMessage(), e);
    }
    throw new IOException(file + " is not signed with the key that it names");
  }
}
