package dev.lockstep.fabric.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.api.MessageContext;
import dev.lockstep.api.Snapshot;
import dev.lockstep.fabric.RulesVersion;
import dev.lockstep.protocol.bytes.Digest;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.zip.GZIPInputStream;
import org.hyperledger.fabric.protos.common.Block;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Commands that release 1e4b0723 admits, also those that are no longer admitted, give the replies,
 * blocks and checkpoints that they gave there. So its logs replay, and its nodes run beside these.
 * The expected text is the output of {@link #main} with that release's jar on the class path.
 */
@Tag("integration")
class ReleaseReplayTest {
  private static final Path DATA = Path.of("src/test/resources/fabric/cases");
  private static final UUID CLIENT = new UUID(1, 2);
  private static final long START_MICROS = 1_798_329_600_000_000L;

  private static OrderingService service(List<String> lines) throws Exception {
    Map<String, Block> genesis = new TreeMap<>();
    for (String id : List.of("acls", "capv3", "fifth", "maint", "maintplus", "noeps", "plain")) {
      genesis.put(id, Block.parseFrom(Files.readAllBytes(DATA.resolve(id + "/genesis.block"))));
    }
    return new OrderingService(
        genesis,
        block ->
            lines.add(
                "block "
                    + block.channel()
                    + " "
                    + block.number()
                    + " "
                    + hash(block.header().toByteArray())));
  }

  private static String hash(byte[] bytes) {
    return Long.toHexString(Digest.hash(bytes).a());
  }

  /** Executes the recorded commands, and continues from a checkpoint after each tenth. */
  private static List<String> transcript() throws Exception {
    List<String> lines = new ArrayList<>();
    OrderingService service = service(lines);
    try (DataInputStream in =
        new DataInputStream(
            new GZIPInputStream(Files.newInputStream(DATA.resolve("commands.gz"))))) {
      int count = in.readInt();
      for (int i = 1; i <= count; i++) {
        String name = in.readUTF();
        MessageContext context =
            new MessageContext(
                new MessageContext.BatchContext(i, 0, 0, START_MICROS + i * 700_000L, 0),
                CLIENT,
                1,
                i,
                0);
        lines.add(
            "reply "
                + name
                + " "
                + hash(service.executeOrdered(in.readNBytes(in.readInt()), context)));
        if (i % 10 == 0 || i == count) {
          ByteArrayOutputStream state = new ByteArrayOutputStream();
          try (Snapshot snapshot = service.snapshot()) {
            snapshot.writeTo(state);
          }
          lines.add("checkpoint " + hash(state.toByteArray()));
          service = service(lines);
          service.restore(new ByteArrayInputStream(state.toByteArray()));
        }
      }
    }
    return lines;
  }

  @Test
  void executionIsThatOfTheRelease() throws Exception {
    assertThat(Commands.withRules(RulesVersion.V2, Commands.tick()))
        .containsExactly(1, -1, -1, -1, -2, 2);
    assertThat(transcript())
        .containsExactlyElementsOf(Files.readAllLines(DATA.resolve("commands-1e4b0723.txt")));
  }

  public static void main(String[] args) throws Exception {
    Files.write(Path.of(args[0]), transcript());
  }
}
