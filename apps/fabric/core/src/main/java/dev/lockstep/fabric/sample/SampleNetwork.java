package dev.lockstep.fabric.sample;

import dev.lockstep.config.ClusterConfig;
import dev.lockstep.config.ClusterDirectory;
import dev.lockstep.fabric.frontend.Frontend;
import dev.lockstep.protocol.view.View;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * A folder with what an ordering service is made of:
 *
 * <pre>
 * orderers/orderer1/{msp,tls}, ...   identities of the nodes
 * client/msp                         somebody who broadcasts
 * blocks-of-M.block, ...             genesis blocks of channels with blocks of M envelopes
 * </pre>
 *
 * @param orderers the folders of the nodes' identities
 * @param genesis the genesis blocks
 */
public record SampleNetwork(List<Path> orderers, Path client, List<Path> genesis) {
  /** MSP id of the nodes. */
  public static final String ORDERERS = "OrdererMSP";

  /** MSP id of the client. */
  public static final String CLIENTS = "Org1MSP";

  /**
   * Makes one.
   *
   * @param folder that does not exist
   * @param nodes at least 4
   * @param blocks how many envelopes a block has, for each channel
   */
  public static SampleNetwork write(Path folder, int nodes, List<Integer> blocks)
      throws IOException {
    ClusterDirectory.createPrivate(folder);
    SampleOrganization orderers = new SampleOrganization(ORDERERS);
    SampleOrganization clients = new SampleOrganization(CLIENTS);
    List<Path> identities = new ArrayList<>();
    for (int i = 1; i <= nodes; i++) {
      Path identity = folder.resolve("orderers/orderer" + i);
      orderers.writeMember(identity, "orderer" + i, "orderer");
      identities.add(identity);
    }
    clients.writeMember(folder.resolve("client"), "client", "client");
    int quorum = Frontend.quorum(nodes, ClusterConfig.mostFaults(View.Mode.BYZANTINE, nodes));
    List<Path> genesis = new ArrayList<>();
    for (int messages : blocks) {
      String channel = channel(messages);
      Path file = folder.resolve(channel + ".block");
      Files.write(
          file,
          SampleChannel.genesis(channel, messages, quorum, orderers.config(), clients.config())
              .toByteArray());
      genesis.add(file);
    }
    return new SampleNetwork(identities, folder.resolve("client/msp"), genesis);
  }

  /** The channel whose blocks have so many envelopes. */
  public static String channel(int messages) {
    return "blocks-of-" + messages;
  }
}
