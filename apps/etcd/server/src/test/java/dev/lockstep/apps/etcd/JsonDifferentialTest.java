package dev.lockstep.apps.etcd;

import static dev.lockstep.apps.etcd.Requests.prefix;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.Message;
import dev.lockstep.apps.etcd.http.JsonText;
import dev.lockstep.apps.etcd.proto.Command;
import dev.lockstep.testsupport.Sizes;
import java.io.BufferedReader;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Posts the same JSON to a real etcd and to a gateway, and compares statuses, bodies and events.
 */
@Tag("slow")
@Timeout(1800)
class JsonDifferentialTest {
  private static final int SEEDS = Integer.getInteger("etcd.seeds", Sizes.of(20, 200)) / 5;
  private static final ObjectMapper MAPPER = new ObjectMapper();

  private Json real;
  private Json own;
  private long revision = 1;
  private long compacted = -1;
  private long events;

  @Test
  void theJsonFormIsEtcds(@TempDir Path folder) throws Exception {
    try (RealEtcd etcd = new RealEtcd(folder);
        DirectStore store = new DirectStore("512MiB")) {
      real = new Json(etcd.connection.port);
      own = new Json(store.connect(1).port);
      for (int seed = 1; seed <= SEEDS; seed++) {
        RandomRequests requests = new RandomRequests(new Random(seed * 0x9E3779B97F4A7C15L));
        for (int step = 1; step <= 500; step++) {
          send(seed % 2 == 0 ? "/v3/" : "/v3beta/", requests.next(revision, compacted));
          if (step % 250 == 0) {
            compareEvents();
          }
        }
      }
      compare("/v3/lease/grant", "{'ID':'4711','TTL':600}");
      compare("/v3/lease/keepalive", "{'ID':4711}{'ID':4712}");
      compare("/v3/lock/lock", "{'name':'bA==','lease':4711}");
      compare("/v3/lock/unlock", "{'key':'bC8xMjY3'}");
      compare("/v3/election/leader", "{'name':'ZWw='}");
      JsonNode leader =
          compare("/v3/election/campaign", "{'name':'ZWw=','lease':4711,'value':'eA=='}")
              .get("leader");
      compare("/v3/election/proclaim", "{'value':'eQ==','leader':" + leader + "}");
      compare("/v3/election/leader", "{'name':'ZWw='}");
      compare("/v3/election/resign", "{'leader':" + leader + "}");
      compare("/v3/auth/authenticate", "{'name':'a','password':'b'}");
      compare("/v3/kv/lease/revoke", "{'ID':4711}");
      assertThat(events).isGreaterThan(SEEDS);
      System.out.println("[measured] " + SEEDS * 500 + " requests, " + events + " events");
    }
  }

  private void send(String prefix, Command command) throws Exception {
    Map.Entry<String, Message> call =
        switch (command.getKindCase()) {
          case RANGE -> Map.entry("kv/range", command.getRange().getRequest());
          case PUT -> Map.entry("kv/put", command.getPut());
          case DELETE -> Map.entry("kv/deleterange", command.getDelete());
          case TXN -> Map.entry("kv/txn", command.getTxn());
          case COMPACT -> Map.entry("kv/compaction", command.getCompact());
          case GRANT -> Map.entry("lease/grant", command.getGrant());
          case REVOKE -> Map.entry("lease/revoke", command.getRevoke());
          case KEEP_ALIVE -> Map.entry("lease/keepalive", command.getKeepAlive());
          case TIME_TO_LIVE -> Map.entry("lease/timetolive", command.getTimeToLive());
          default -> Map.entry("lease/leases", command.getLeases());
        };
    JsonNode reply = compare(prefix + call.getKey(), JsonText.of(call.getValue()));
    revision = reply.at("/header/revision").asLong(revision);
    if (command.hasCompact() && !reply.has("error")) {
      compacted = command.getCompact().getRevision();
    }
  }

  private JsonNode compare(String path, String body) throws Exception {
    HttpResponse<String> expected = real.post(path, body);
    HttpResponse<String> found = own.post(path, body);
    assertThat(found.body().lines().map(line -> normalized(path, line)))
        .as("%s %s", path, body)
        .isEqualTo(expected.body().lines().map(line -> normalized(path, line)).toList());
    // Debian builds etcd with an older JSON library, which has 412 for a failed precondition.
    int status = expected.statusCode() == 412 ? 400 : expected.statusCode();
    assertThat(found.statusCode()).as("%s %s", path, body).isEqualTo(status);
    return MAPPER.readTree(expected.body());
  }

  /** Drops the ids, the term and the remaining TTL, and sorts what etcd keeps in hash maps. */
  private static JsonNode normalized(String path, String text) {
    ObjectNode tree = (ObjectNode) assertDoesNotThrow(() -> MAPPER.readTree(text));
    tree.findValues("header").forEach(header -> ((ObjectNode) header).retain("revision"));
    if (path.endsWith("timetolive") && tree.path("TTL").asLong() > 0) {
      tree.put("TTL", "positive");
    }
    for (String name : List.of("keys", "leases")) {
      if (tree.get(name) instanceof ArrayNode array) {
        List<JsonNode> sorted = new ArrayList<>();
        array.forEach(sorted::add);
        sorted.sort(Comparator.comparing(JsonNode::toString));
        array.removeAll().addAll(sorted);
      }
    }
    return tree;
  }

  private void compareEvents() throws Exception {
    revision = compare("/v3/kv/put", "{'key':'ZW5k'}").at("/header/revision").asLong();
    List<JsonNode> expected = history(real);
    assertThat(history(own)).isEqualTo(expected);
    events += expected.size();
  }

  private List<JsonNode> history(Json server) throws Exception {
    String watch =
        "{'create_request':{'key':'AA==','range_end':'AA==','prev_kv':true,'watch_id':7,'start_revision':%d}}";
    List<JsonNode> found = new ArrayList<>();
    try (BufferedReader lines =
        server.stream("/v3/watch", watch.formatted(Math.max(1, compacted + 1)))) {
      found.add(normalized("", lines.readLine()));
      while (found.get(found.size() - 1).at("/kv/mod_revision").asLong() < revision) {
        MAPPER.readTree(lines.readLine()).at("/result/events").forEach(found::add);
      }
    }
    return found;
  }
}
