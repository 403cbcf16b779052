package dev.lockstep.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.lockstep.cli.fixtures.GroupTest;
import dev.lockstep.fabric.folder.FabricFolder;
import dev.lockstep.fabric.frontend.Frontend;
import dev.lockstep.testsupport.Await;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Starts a Fabric service that has ordered envelopes and updates under each ordering version. */
@Tag("slow")
class ReleaseOrderingTest extends GroupTest {
  private static final String NAME = "ordering";

  /** A block for each envelope that {@code make-fixtures.sh} sent. */
  private static final Map<String, Integer> LAST_BLOCKS =
      Map.of("raftsig10", 8, "bft10", 8, "plain", 2);

  private final List<FabricFolder.RunningNode> nodes = new ArrayList<>();

  @AfterEach
  void stop() {
    while (!nodes.isEmpty()) {
      nodes.remove(0).close();
    }
  }

  static List<String> starts() throws IOException {
    return ReleaseFolders.starts(NAME);
  }

  /** A block's hash covers its whole chain, so the last one shows any change in the replay. */
  @ParameterizedTest
  @MethodSource("starts")
  void theNodesCutTheSameBlocksAgain(String start) throws Exception {
    ReleaseFolders.unpackHistory(group, NAME, start);
    Map<String, JsonNode> stored = new HashMap<>();
    for (String channel : LAST_BLOCKS.keySet()) {
      stored.put(channel, lastBlock("frontend-3", channel));
      assertThat(stored.get(channel).path("number").asInt()).isEqualTo(LAST_BLOCKS.get(channel));
    }
    for (int id = start.equals(ReleaseFolders.WHOLE_LOG) ? 0 : 3; id < 4; id++) {
      group.delete("g/replica-" + id + "/blocks", "g/frontend-" + id + "/blocks");
    }
    for (int id = 0; id < 4; id++) {
      nodes.add(FabricFolder.startNode(group.path("g/replica-" + id)));
    }
    for (FabricFolder.RunningNode node : nodes) {
      Await.until("the node is healthy", () -> node.node().replica().status().isHealthy());
    }
    Frontend frontend = nodes.get(3).frontend().orElseThrow();
    for (String channel : LAST_BLOCKS.keySet()) {
      Await.until(
          "all blocks of " + channel + " are back",
          () ->
              frontend.ledgerOrNull(channel).height() > LAST_BLOCKS.get(channel)
                  && lastBlock("replica-3", channel)
                      .path("number")
                      .equals(stored.get(channel).path("number")));
    }
    stop();
    for (String channel : LAST_BLOCKS.keySet()) {
      group.ok("fabric block verify @g/frontend-3/blocks/" + channel);
      for (String folder : List.of("frontend-3", "replica-3")) {
        assertThat(lastBlock(folder, channel).required("hash"))
            .isEqualTo(stored.get(channel).required("hash"));
      }
    }
  }

  private JsonNode lastBlock(String folder, String channel) throws IOException {
    return group.json("fabric block show @g/%s/blocks/%s".formatted(folder, channel));
  }
}
