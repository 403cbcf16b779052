package dev.lockstep.fabric.folder;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.lockstep.config.Section;
import dev.lockstep.config.YamlRecords;
import dev.lockstep.fabric.OrderingRule;
import dev.lockstep.fabric.RefusedException;
import dev.lockstep.fabric.RulesVersion;
import dev.lockstep.fabric.config.ChannelConfig;
import dev.lockstep.fabric.consortium.NodeRecord;
import dev.lockstep.fabric.follow.NodeIdentity;
import dev.lockstep.fabric.msp.SigningIdentity;
import dev.lockstep.protocol.bytes.Bytes;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.PublicKey;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.hyperledger.fabric.protos.common.Block;
import org.hyperledger.fabric.protos.msp.SerializedIdentity;
import org.jspecify.annotations.Nullable;

/**
 * {@value #NAME}: what all nodes and frontends of an ordering service know of it, and nothing
 * secret.
 *
 * @param channels the genesis block of each channel
 * @param nodes by id
 * @param rules the {@link RulesVersion} until the group records one; a new file has none
 */
public record FabricFile(
    List<String> channels,
    List<Node> nodes,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Integer rules) {
  static final String NAME = "fabric.yaml";

  private static final long MAX_BLOCK_BYTES = 256L << 20;

  /** For a new service. */
  public FabricFile(List<String> channels, List<Node> nodes) {
    this(channels, nodes, null);
  }

  /** See {@link RulesVersion#inForce}. */
  RulesVersion configuredRules() throws IOException {
    try {
      return rules == null ? RulesVersion.V1 : RulesVersion.of(rules);
    } catch (RefusedException e) {
      throw new IOException(NAME + ", key rules: " + e.getMessage(), e);
    }
  }

  /**
   * A node as the others see it.
   *
   * @param blocks host and port where it serves blocks
   * @param mspId its organisation
   * @param certificates files with the certificate whose key signs its blocks, and with those of
   *     before, whose keys have signed old ones
   */
  public record Node(int id, String blocks, String mspId, List<String> certificates) {
    private ByteString identity(Path folder, String certificate) throws IOException {
      return SerializedIdentity.newBuilder()
          .setMspid(mspId)
          .setIdBytes(ByteString.copyFrom(Files.readAllBytes(folder.resolve(certificate))))
          .build()
          .toByteString();
    }
  }

  /** Reads the file of a folder. */
  static FabricFile read(Path file) throws IOException {
    Section top = YamlFile.read(file);
    List<Node> nodes = new ArrayList<>();
    for (Section each : top.sections("nodes")) {
      int id = each.integer("id");
      if (nodes.stream().anyMatch(node -> node.id == id)) {
        throw new IOException(file + ": nodes.id " + id + " appears twice");
      }
      nodes.add(new Node(id, each.text("blocks"), each.text("msp-id"), each.texts("certificates")));
      each.end();
    }
    FabricFile read =
        new FabricFile(
            top.texts("channels"), nodes, top.has("rules") ? top.integer("rules") : null);
    top.end();
    return read;
  }

  void write(Path folder) throws IOException {
    YamlRecords.write(folder.resolve(NAME), "What all nodes and frontends know. Not secret.", this);
  }

  /**
   * What a node registers about itself.
   *
   * @param inForce the version of the ordering rules
   * @throws IOException with one sentence if the group would refuse it
   */
  NodeRecord recordOf(
      Path folder, int id, SigningIdentity signer, Bytes replicaKey, RulesVersion inForce)
      throws IOException {
    NodeRecord record =
        NodeRecord.of(signer, certificates(folder, id), address(node(id).blocks), replicaKey);
    String problem =
        OrderingRule.CONSORTIUM.holdsUnder(inForce) ? record.problem(replicaKey) : null;
    if (problem != null) {
      throw new IOException(NAME + ", node " + id + ": " + problem);
    }
    return record;
  }

  /** The certificates that this file names for a node, as PEM. */
  private List<ByteString> certificates(Path folder, int id) throws IOException {
    List<ByteString> all = new ArrayList<>();
    for (String each : node(id).certificates) {
      all.add(ByteString.copyFrom(Files.readAllBytes(folder.resolve(each))));
    }
    return all;
  }

  Node node(int id) throws IOException {
    return nodes.stream()
        .filter(each -> each.id == id)
        .findFirst()
        .orElseThrow(() -> new IOException(NAME + " does not name node " + id));
  }

  /**
   * The genesis blocks, by channel.
   *
   * @param folder where this file is
   * @throws IOException with one sentence if one cannot be read or is none
   */
  Map<String, byte[]> genesis(Path folder) throws IOException {
    Map<String, byte[]> blocks = new TreeMap<>();
    for (String each : channels) {
      Path file = folder.resolve(each);
      byte[] bytes = Files.readAllBytes(file);
      if (blocks.put(channelOf(file, bytes), bytes) != null) {
        throw new IOException(file + " is the second genesis block of its channel");
      }
    }
    return blocks;
  }

  /**
   * Reads a file that a user named as a block.
   *
   * @throws IOException with one sentence that names the file
   */
  public static byte[] readBlock(Path file) throws IOException {
    if (Files.isDirectory(file)) {
      throw new IOException(file + " is a folder, not a block");
    }
    if (Files.size(file) > MAX_BLOCK_BYTES) {
      throw new IOException(file + " is larger than any block");
    }
    return Files.readAllBytes(file);
  }

  /** The channel that a genesis block begins. */
  static String channelOf(Path file, byte[] bytes) throws IOException {
    return configOf(file, bytes).channelId();
  }

  static ChannelConfig configOf(Path file, byte[] bytes) throws IOException {
    try {
      Block block = Block.parseFrom(bytes);
      if (block.getHeader().getNumber() != 0) {
        throw new IOException(file + " is block " + block.getHeader().getNumber() + ", not 0");
      }
      return ChannelConfig.ofBlock(block);
    } catch (InvalidProtocolBufferException e) {
      throw new IOException(file + " is no block; configtxgen makes genesis blocks", e);
    } catch (RefusedException e) {
      throw new IOException(file + " is no genesis block that will do: " + e.getMessage(), e);
    }
  }

  /** Who signs the blocks of which node. */
  List<NodeIdentity> signers(Path folder) throws IOException {
    List<NodeIdentity> signers = new ArrayList<>();
    for (Node node : nodes) {
      Map<ByteString, PublicKey> keys = new LinkedHashMap<>();
      for (String each : node.certificates) {
        Path file = folder.resolve(each);
        try {
          keys.put(
              node.identity(folder, each),
              CertificateFactory.getInstance("X.509")
                  .generateCertificate(new ByteArrayInputStream(Files.readAllBytes(file)))
                  .getPublicKey());
        } catch (CertificateException e) {
          throw new IOException(file + " is no certificate in PEM", e);
        }
      }
      signers.add(new NodeIdentity(node.id, keys));
    }
    return signers;
  }

  /** Where the nodes serve blocks. */
  Map<Integer, InetSocketAddress> blockServers() throws IOException {
    Map<Integer, InetSocketAddress> servers = new HashMap<>();
    for (Node node : nodes) {
      servers.put(node.id, address(node.blocks));
    }
    return servers;
  }

  /** Host and port, from text. */
  public static InetSocketAddress address(String text) throws IOException {
    int colon = text.lastIndexOf(':');
    try {
      return InetSocketAddress.createUnresolved(
          text.substring(0, Math.max(0, colon)), Integer.parseInt(text.substring(colon + 1)));
    } catch (IllegalArgumentException e) {
      throw new IOException("'" + text + "' is no host with a port, like 127.0.0.1:7050", e);
    }
  }
}
