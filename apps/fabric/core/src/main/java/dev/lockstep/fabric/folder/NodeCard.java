package dev.lockstep.fabric.folder;

import com.google.protobuf.ByteString;
import dev.lockstep.config.ClusterConfig;
import dev.lockstep.config.Contact;
import dev.lockstep.config.Hosts;
import dev.lockstep.config.Organisations;
import dev.lockstep.config.Section;
import dev.lockstep.crypto.ClientAuthority;
import dev.lockstep.crypto.ClientKey;
import dev.lockstep.crypto.Pem;
import dev.lockstep.crypto.SigningPublicKey;
import dev.lockstep.fabric.consortium.NodeOrganisations;
import dev.lockstep.fabric.consortium.NodeRecord;
import dev.lockstep.fabric.consortium.Proposal;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.view.Organisation;
import dev.lockstep.protocol.view.View;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/**
 * {@code node-N.yaml}: the public file with which an organization introduces its node.
 *
 * @param basePort the first of its ports
 * @param certificate the one that it signs blocks with, PEM
 * @param proof see {@link NodeRecord#proof}; hexadecimal
 * @param clientAuthority PEM; the node certifies its own clients of the group with it
 * @param clients a PEM certificate with the key of each of its clients of the group, by folder
 */
@NullMarked
public record NodeCard(
    int id,
    String host,
    int basePort,
    String tlsPin,
    String signingKey,
    String mspId,
    String certificate,
    String proof,
    String clientAuthority,
    Map<String, String> clients) {
  /** The client with which the commands connect. */
  static final String OPERATOR = "client";

  /**
   * Reads and checks a file.
   *
   * @throws IOException with one sentence that names the file
   */
  public static NodeCard read(Path file) throws IOException {
    if (!Files.isRegularFile(file)) {
      throw new IOException("there is no file " + file + "; 'lockstep fabric keygen' makes one");
    }
    Section top = Section.read(file);
    Section folders = top.section("clients");
    Map<String, String> clients = new TreeMap<>();
    for (String folder : folders.keys()) {
      clients.put(folder, folders.text(folder));
    }
    NodeCard card =
        new NodeCard(
            top.integer("id"),
            top.text("host"),
            top.port("base-port"),
            top.text("tls-pin"),
            top.text("signing-key"),
            top.text("msp-id"),
            top.text("certificate"),
            top.text("proof"),
            top.text("client-authority"),
            clients);
    top.end();
    String problem;
    try {
      problem = card.record().problem(card.member().signingKey().raw());
      Hosts.parse(card.host);
      ClientKey.of(card.authority().getPublicKey());
      if (!card.clients.keySet().equals(Set.copyOf(clientFolders(card.id)))) {
        problem = "clients must have the keys " + clientFolders(card.id);
      }
      card.clients.values().forEach(Pem::certificate);
    } catch (IllegalArgumentException e) {
      problem = e.getMessage();
    }
    if (problem != null) {
      throw new IOException(file + " is not as 'lockstep fabric keygen' wrote it: " + problem);
    }
    return card;
  }

  /** The folders of the clients that a node, its frontend and the commands connect as. */
  static List<String> clientFolders(int id) {
    return List.of(OPERATOR, "client-node-" + id, "client-frontend-" + id);
  }

  static String hex(Digest digest) {
    return "%016x%016x%016x%016x".formatted(digest.a(), digest.b(), digest.c(), digest.d());
  }

  ClusterConfig.Member member() {
    ByteBuffer pin = ByteBuffer.wrap(HexFormat.of().parseHex(tlsPin));
    if (pin.remaining() != Digest.BYTES) {
      throw new IllegalArgumentException("tls-pin must have 64 hexadecimal digits");
    }
    return new ClusterConfig.Member(
        id,
        host,
        basePort,
        basePort + 1,
        1,
        new Digest(pin.getLong(), pin.getLong(), pin.getLong(), pin.getLong()),
        SigningPublicKey.parse(signingKey));
  }

  NodeRecord record() {
    return new NodeRecord(
        mspId,
        List.of(ByteString.copyFromUtf8(certificate)),
        host,
        basePort + NodeLayout.BLOCKS_PORT,
        ByteString.copyFrom(HexFormat.of().parseHex(proof)));
  }

  X509Certificate authority() {
    return Pem.certificate(clientAuthority);
  }

  /**
   * The node in a proposal to add it to this view.
   *
   * @throws IOException with one sentence if its clients could never connect
   */
  public Proposal.Joiner joiner(View view) throws IOException {
    Organisation.Authority own = ClientAuthority.inView(authority());
    if (NodeOrganisations.isRevoked(view, own)) {
      throw new IOException(
          "node "
              + id
              + " has the client authority of an organisation that has left; run 'lockstep fabric keygen' in a new folder");
    }
    return new Proposal.Joiner(
        Contact.toView(member()), record(), Organisations.areIn(view) ? own : null);
  }
}
