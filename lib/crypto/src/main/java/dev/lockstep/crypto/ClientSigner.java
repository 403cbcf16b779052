package dev.lockstep.crypto;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.crypto.Signer;
import dev.lockstep.protocol.crypto.StatementTree;
import java.security.GeneralSecurityException;
import java.security.Signature;
import java.util.ArrayList;
import java.util.List;

/**
 * Signs a client's requests. Thread-safe.
 *
 * <p>Unlike an Ed25519 signature, an ECDSA signature differs each time. That does no harm: the
 * digest of a request does not cover its signature (RULES 5).
 */
public final class ClientSigner implements Signer {
  private final ClientCredentials credentials;
  private final ClientKey publicKey;
  private final SignatureProvider provider = SignatureProvider.best();

  /** Kept from the first use on: to read the key takes longer than to sign. */
  private Signature signature;

  public ClientSigner(ClientCredentials credentials) {
    this.credentials = credentials;
    publicKey = credentials.publicKey();
  }

  @Override
  public synchronized Bytes sign(byte[] statement) {
    try {
      if (signature == null) {
        signature = provider.p256Signer(credentials.key());
      }
      signature.update(statement);
      return new ClientSignature(publicKey, credentials.endorsement(), new Bytes(signature.sign()))
          .encode();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("the client's key does not sign", e);
    }
  }

  @Override
  public List<Bytes> signAll(List<byte[]> statements) {
    List<Bytes> signatures = new ArrayList<>(statements.size());
    for (int from = 0; from < statements.size(); from += StatementTree.MOST) {
      int count = Math.min(StatementTree.MOST, statements.size() - from);
      if (count == 1) {
        signatures.add(sign(statements.get(from)));
      } else {
        StatementTree tree = new StatementTree(statements.subList(from, from + count));
        Bytes ofRoot = sign(tree.root());
        for (int i = 0; i < count; i++) {
          signatures.add(tree.withPath(ofRoot, i));
        }
      }
    }
    return signatures;
  }

  /** The implementation in use. */
  public String describe() {
    return provider.describe();
  }
}
