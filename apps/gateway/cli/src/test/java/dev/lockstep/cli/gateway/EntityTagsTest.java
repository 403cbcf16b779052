package dev.lockstep.cli.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.cli.fixtures.GroupTest;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** All resources with an ETag treat preconditions alike, as RFC 9110 says. */
@Tag("integration")
class EntityTagsTest extends GroupTest {
  private static final String MATCH = "If-Match";
  private static final String NONE_MATCH = "If-None-Match";

  @ParameterizedTest
  @CsvSource({
    "init --replicas 1, --service kv, /v1/kv/, {key}",
    "secret init, '', /v1/secrets/, {name}"
  })
  void readsAndWritesTakeListsOfTags(String init, String options, String prefix, String variable)
      throws Exception {
    group.ok(init + " @g --base-port " + group.basePort());
    group.ok("up @g " + options);
    String path = prefix + "a";
    try (RunningGateway gateway = RunningGateway.of(group, "@g")) {
      assertThat(gateway.ask("PUT", path, "one", NONE_MATCH, "\"77\"")).startsWith("200");
      String tag = gateway.call("GET", path, null).headers().firstValue("ETag").orElseThrow();
      String list = "\"x,y\", \"77\", " + tag;
      assertThat(gateway.ask("GET", path, null, NONE_MATCH, list)).isEqualTo("304 ");
      assertThat(gateway.ask("GET", path, null, NONE_MATCH, "W/" + tag)).isEqualTo("304 ");
      assertThat(gateway.ask("GET", path, null, NONE_MATCH, "junk")).isEqualTo("200 one");
      assertThat(gateway.ask("GET", path, null, MATCH, list)).isEqualTo("200 one");
      assertThat(gateway.ask("GET", path, null, MATCH, "\"77\"")).startsWith("412");

      assertThat(gateway.ask("PUT", path, "no", MATCH, "W/" + tag)).startsWith("412");
      assertThat(gateway.ask("PUT", path, "no", MATCH, "\"0" + tag.substring(1))).startsWith("412");
      assertThat(gateway.ask("PUT", path, "no", NONE_MATCH, "W/" + tag)).startsWith("412");
      assertThat(gateway.ask("PUT", path, "no", MATCH, tag, NONE_MATCH, "*")).startsWith("412");
      assertThat(gateway.ask("PUT", path, "no", NONE_MATCH, "junk")).startsWith("400");
      assertThat(gateway.ask("PUT", path, "two", MATCH, list)).startsWith("200");
      assertThat(gateway.ask("PUT", path, "no", MATCH, list)).startsWith("412");
      assertThat(gateway.ask("GET", path, null, NONE_MATCH, tag)).isEqualTo("200 two");
      assertThat(race(gateway, path)).containsExactlyInAnyOrder("200", "412", "412", "412");

      assertThat(
              gateway
                  .json("/openapi.json")
                  .path("paths")
                  .path(prefix + variable)
                  .at("/get/responses")
                  .fieldNames())
          .toIterable()
          .contains("200", "304");
    }
  }

  @Test
  void everyRefusalOfADiscardedTagSaysWhereTheCommonHistoryEnds() throws Exception {
    group.ok("init --replicas 1 @g --base-port " + group.basePort());
    group.ok("up @g --service kv");
    group.ok("kv @g put a kept");
    group.ok("backup @g/replica-0 @b");
    group.ok("kv @g put a discarded");
    group.ok("down @g");
    group.ok("restore @b @g --forget-later-decisions --set-aside");
    group.ok("up @g");
    String path = "/v1/kv/a";
    String list = "\"x\", \"2\"";
    try (RunningGateway gateway = RunningGateway.of(group, "@g")) {
      assertThat(gateway.ask("GET", path, null, MATCH, list)).contains("ends at version 1.");
      assertThat(gateway.ask("GET", path, null, MATCH, list + ", \"1\"")).isEqualTo("200 kept");
      assertThat(gateway.ask("PUT", path, "new", MATCH, list + ", \"1\"")).startsWith("200");
      for (String tags : List.of("\"2\"", list)) {
        for (String method : List.of("GET", "PUT", "DELETE")) {
          assertThat(gateway.ask(method, path, method.equals("PUT") ? "no" : null, MATCH, tags))
              .as(method + " " + tags)
              .startsWith("412")
              .contains("version-discarded", "The common history ends at version 1.");
        }
      }
      assertThat(gateway.ask("PUT", path, "no", MATCH, "\"x\", \"1\""))
          .contains("precondition-failed");
      assertThat(gateway.ask("GET", path, null, MATCH, "*, " + list)).isEqualTo("200 new");
      assertThat(gateway.ask("GET", path, null, NONE_MATCH, list)).isEqualTo("200 new");
    }
  }

  /** Four writers want to replace the same version. */
  private static List<String> race(RunningGateway gateway, String path) throws Exception {
    String tag = gateway.call("GET", path, null).headers().firstValue("ETag").orElseThrow();
    Callable<String> put = () -> gateway.ask("PUT", path, "raced", MATCH, tag).substring(0, 3);
    ExecutorService writers = Executors.newCachedThreadPool();
    try {
      List<String> statuses = new ArrayList<>();
      for (Future<String> each : writers.invokeAll(Collections.nCopies(4, put))) {
        statuses.add(each.get());
      }
      return statuses;
    } finally {
      writers.shutdown();
    }
  }
}
