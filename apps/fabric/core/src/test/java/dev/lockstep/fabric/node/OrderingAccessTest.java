package dev.lockstep.fabric.node;

import static dev.lockstep.api.CallKind.ORDERED;
import static dev.lockstep.api.CallKind.UNORDERED;

import com.google.protobuf.ByteString;
import dev.lockstep.fabric.RefusedException;
import dev.lockstep.fabric.RulesVersion;
import dev.lockstep.fabric.Samples;
import dev.lockstep.fabric.load.Envelopes;
import dev.lockstep.testkit.AccessTable;
import dev.lockstep.testkit.LocalCluster;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The group's access policy, which decides before Fabric's own policies do. */
@Tag("integration")
class OrderingAccessTest {
  private static final String CHANNEL = "raftsig10";
  private static final ByteString ENVELOPE =
      new Envelopes(Samples.user("User1", 1), CHANNEL).message(1, 100).toByteString();

  private static OrderingService service() {
    try {
      return new OrderingService(Map.of(CHANNEL, Samples.genesis(CHANNEL)), block -> {});
    } catch (RefusedException e) {
      throw new IllegalStateException(e);
    }
  }

  @Test
  void eachRoleMayDoOnlyItsOwn() {
    try (LocalCluster<OrderingService> cluster =
        LocalCluster.builder(1, 0, OrderingAccessTest::service).managed().start()) {
      AccessTable<Integer> table =
          new AccessTable<>(cluster, () -> cluster.client().invokeUnordered(Commands.heights()));
      RulesVersion rules = RulesVersion.CURRENT;
      String[] readers = {"writer", "reader"};
      table.check(Commands.SUBMIT, ORDERED, Commands.submit(List.of(ENVELOPE)), "writer");
      table.check(Commands.TICK, ORDERED, Commands.tick(), "writer");
      table.check(Commands.JOIN, ORDERED, Commands.join(ENVELOPE), "writer");
      table.check(
          Commands.PROPOSE,
          ORDERED,
          Commands.withRules(rules, new byte[] {Commands.PROPOSE}),
          "writer");
      table.check(Commands.HEIGHTS, UNORDERED, Commands.heights(), readers);
      table.check(Commands.GENESIS, UNORDERED, Commands.genesis(CHANNEL, rules), readers);
      table.check(Commands.DIRECTORY, UNORDERED, Commands.directory(rules), readers);
      table.check(Commands.OBSTACLES, UNORDERED, Commands.obstacles(rules), readers);
      table.check(Commands.PAUSED, UNORDERED, Commands.paused(rules), readers);
    }
  }
}
