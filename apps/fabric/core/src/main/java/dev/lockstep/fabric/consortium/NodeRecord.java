package dev.lockstep.fabric.consortium;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.lockstep.fabric.crypto.Ecdsa;
import dev.lockstep.fabric.follow.NodeIdentity;
import dev.lockstep.fabric.msp.CertificateRules;
import dev.lockstep.fabric.msp.SigningIdentity;
import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.services.command.ByteReader;
import dev.lockstep.services.command.ByteWriter;
import dev.lockstep.services.command.RefusedException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.hyperledger.fabric.protos.msp.SerializedIdentity;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * What a node publishes about itself.
 *
 * @param certificates PEM: the one that it signs blocks with, then others whose signatures count
 * @param host where it serves blocks
 * @param proof a signature with the key of the first certificate, so that a node cannot claim to
 *     belong to another organization
 */
@NullMarked
public record NodeRecord(
    String mspId, List<ByteString> certificates, String host, int port, ByteString proof) {
  private static final int MAX_CERTIFICATES = 8;
  private static final int MAX_CERTIFICATE_BYTES = 16 << 10;
  private static final int MAX_TEXT_BYTES = 255;
  private static final int MAX_PORT = 65_535;
  private static final Pattern HOST = Pattern.compile("[A-Za-z0-9.:-]{1,253}");

  /**
   * Makes the record of a node.
   *
   * @param others further certificates of the node; the signer's own is skipped
   * @param replicaKey the public signing key of the node's replica
   */
  public static NodeRecord of(
      SigningIdentity signer, List<ByteString> others, InetSocketAddress blocks, Bytes replicaKey) {
    List<ByteString> all = new ArrayList<>(List.of(pem(signer)));
    others.stream().filter(each -> !all.contains(each)).forEach(all::add);
    NodeRecord unsigned =
        new NodeRecord(
            signer.mspId(),
            List.copyOf(all),
            blocks.getHostString().replaceAll("^\\[|]$", ""),
            blocks.getPort(),
            ByteString.EMPTY);
    return unsigned.withProof(signer.sign(unsigned.statement(replicaKey)));
  }

  /** The signer's certificate, as the bytes that its signatures carry. */
  public static ByteString pem(SigningIdentity signer) {
    try {
      return SerializedIdentity.parseFrom(signer.serialized()).getIdBytes();
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalArgumentException("the signer's identity is malformed", e);
    }
  }

  private NodeRecord withProof(ByteString signature) {
    return new NodeRecord(mspId, certificates, host, port, signature);
  }

  private byte[] statement(Bytes replicaKey) {
    ByteWriter out = new ByteWriter().text("LOCKSTEP-FABRIC-NODE").bytes(replicaKey.array());
    withProof(ByteString.EMPTY).write(out);
    return out.toByteArray();
  }

  /** Whether the two differ in nothing but the proof, which is randomized. */
  public boolean saysTheSame(@Nullable NodeRecord other) {
    return other != null && equals(other.withProof(proof));
  }

  /** Why this cannot be the record of the replica with this key, or null if it can. */
  public @Nullable String problem(Bytes replicaKey) {
    if (certificates.isEmpty() || certificates.size() > MAX_CERTIFICATES) {
      return "a node has 1 to " + MAX_CERTIFICATES + " certificates, not " + certificates.size();
    }
    if (!isHost(host) || port < 1 || port > MAX_PORT) {
      return "the node's address for blocks is not a host and a port";
    }
    try {
      for (ByteString each : certificates) {
        if (!CertificateRules.parse(each).getPublicKey().getAlgorithm().equals("EC")) {
          return "a certificate of the node does not hold an ECDSA key";
        }
      }
    } catch (dev.lockstep.fabric.RefusedException e) {
      return "a certificate of the node is not valid PEM";
    }
    return Ecdsa.verify(certificate().getPublicKey(), statement(replicaKey), proof.toByteArray())
        ? null
        : "the node's record is not signed with the key of its certificate";
  }

  /** Every node and frontend gives the host to gRPC, which throws unless a URI can have it. */
  private static boolean isHost(String host) {
    try {
      return HOST.matcher(host).matches()
          && new URI(null, null, host, -1, null, null, null).getHost() != null;
    } catch (URISyntaxException e) {
      return false;
    }
  }

  /** The certificate that the node signs with. Only for a record without a {@link #problem}. */
  public X509Certificate certificate() {
    return checked(certificates.get(0));
  }

  /** The serialized identity that the node signs as. */
  public ByteString identity() {
    return identity(certificates.get(0));
  }

  private ByteString identity(ByteString certificate) {
    return SerializedIdentity.newBuilder()
        .setMspid(mspId)
        .setIdBytes(certificate)
        .build()
        .toByteString();
  }

  NodeIdentity signer(int node) {
    Map<ByteString, PublicKey> keys = new HashMap<>();
    certificates.forEach(each -> keys.put(identity(each), checked(each).getPublicKey()));
    return new NodeIdentity(node, keys);
  }

  private static X509Certificate checked(ByteString pem) {
    try {
      return CertificateRules.parse(pem);
    } catch (dev.lockstep.fabric.RefusedException e) {
      throw new IllegalStateException("the record was not checked", e);
    }
  }

  void write(ByteWriter out) {
    out.text(mspId).i32(certificates.size());
    certificates.forEach(each -> out.bytes(each.toByteArray()));
    out.text(host).i32(port).bytes(proof.toByteArray());
  }

  static NodeRecord read(ByteReader in) throws RefusedException {
    String mspId = in.string(MAX_TEXT_BYTES);
    List<ByteString> certificates = new ArrayList<>();
    for (int left = in.count(Integer.BYTES); left > 0; left--) {
      certificates.add(ByteString.copyFrom(in.bytes(MAX_CERTIFICATE_BYTES)));
      if (certificates.size() > MAX_CERTIFICATES) {
        throw Encoding.malformed("A node has more than " + MAX_CERTIFICATES + " certificates.");
      }
    }
    return new NodeRecord(
        mspId,
        List.copyOf(certificates),
        in.string(MAX_TEXT_BYTES),
        in.i32(),
        ByteString.copyFrom(in.bytes(MAX_TEXT_BYTES)));
  }
}
