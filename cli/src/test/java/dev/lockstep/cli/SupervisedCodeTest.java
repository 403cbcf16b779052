package dev.lockstep.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.cli.fixtures.Commands;
import dev.lockstep.cli.fixtures.GroupTest;
import dev.lockstep.testsupport.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A supervisor starts a replica with the same options each time: those of the manual. */
@Tag("integration")
class SupervisedCodeTest extends GroupTest {
  private Thread replica = new Thread();

  private static String documentedOptions() throws IOException {
    return Pattern.compile("For your own service, give `(.*?)`")
        .matcher(Files.readString(Path.of("../docs/operate/deployment.md")))
        .results()
        .findFirst()
        .orElseThrow()
        .group(1)
        .replace("com.example.BankService", "shop.Shop")
        .replace("/var/lib/lockstep/bank-1.jar", "@v1");
  }

  private void start() throws IOException {
    String line = "replica @g/replica-0 " + documentedOptions();
    replica = Thread.ofPlatform().start(() -> group.run(line));
  }

  @AfterEach
  void stop() throws InterruptedException {
    replica.interrupt();
    replica.join();
  }

  private Commands.Output roll(String line) throws Exception {
    List<String> words = new ArrayList<>(group.arguments("roll @g " + line));
    words.addAll(List.of("--restart", "touch '" + group.path("restart") + "'"));
    FutureTask<Commands.Output> roll =
        new FutureTask<>(() -> Commands.run(words.toArray(String[]::new)));
    Thread.ofPlatform().start(roll);
    Await.until("the restart", () -> Files.exists(group.path("restart")) || roll.isDone());
    stop();
    start();
    return roll.get();
  }

  @Test
  void theCodeOfARollOutlastsTheSupervisorsOptionsAndALostDisk() throws Exception {
    Shop.build(group, "v1", Shop.ANY_STEP);
    Shop.build(group, "v2", Shop.ANY_STEP + " if (x == -2) { reply = \"new\"; }");
    group.init("--replicas 1");
    start();
    Shop.bid(group, 100, 105);

    assertThat(roll("--classpath @v2 --no-replay").err()).isEmpty();

    stop();
    group.delete("g/replica-0/data");
    start();
    Path record = group.path("g/replica-0/data/service.yaml");
    Await.until("the record", () -> Files.exists(record));
    assertThat(record).content().contains(group.path("v2").toString());
  }
}
