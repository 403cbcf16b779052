package dev.lockstep.apps.etcd;

import static dev.lockstep.apps.etcd.Requests.prefix;
import static dev.lockstep.apps.etcd.Requests.put;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.lockstep.testsupport.Await;
import java.io.BufferedReader;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The HTTP interface, where it cannot be compared with etcd's or must hold without it. */
@Timeout(120)
class HttpTest {
  private static DirectStore store;
  private static Connection etcd;
  private static Json http;

  @BeforeAll
  static void begin() throws IOException {
    store = new DirectStore("4MiB");
    etcd = store.connect(1);
    http = new Json(etcd.port);
  }

  @AfterAll
  static void end() {
    store.close();
  }

  @Test
  void aWatchIsStreamedAndEndsWithItsConnection() throws Exception {
    try (BufferedReader lines = http.stream("/v3beta/watch", "{'create_request':{'key':'dw=='}}")) {
      assertThat(lines.readLine())
          .startsWith("{\"result\":{\"header\":")
          .contains("\"created\":true");
      http.post("/v3/kv/put", "{'key':'dw==','value':'/+8=','unknown':[1],'lease':null}");
      assertThat(lines.readLine()).contains("\"version\":\"1\",\"value\":\"/+8=\"}}]}}");
      assertThat(http.get("/metrics").body()).contains("etcd_debugging_mvcc_watcher_total 1.0\n");
    }
    Await.until(
        "the end of the watch", () -> http.get("/metrics").body().contains("watcher_total 0.0\n"));
  }

  @Test
  void probesShowAFullStoreAndLongAnswersArriveWhole() throws Exception {
    assertThat(http.get("/health").body()).isEqualTo("{\"health\":\"true\",\"reason\":\"\"}");
    for (int i = 0; i < 3; i++) {
      etcd.put(put("k" + i, "v".repeat(1 << 20)));
    }
    String list = http.post("/v3/kv/range", "{'key':'aw==','rangeEnd':'bA==','limit':5}").body();
    assertThat(new ObjectMapper().readTree(list).at("/kvs/2/value").binaryValue()).hasSize(1 << 20);
    assertThat(
            http.post("/v3/kv/put", "{'key':'aw==','value':'" + "AAAA".repeat(400_000) + "'}")
                .statusCode())
        .isEqualTo(429);
    assertThat(http.get("/health").body()).contains("\"false\"", "NOSPACE");
    assertThat(
            List.of(http.get("/health"), http.get("/health?exclude=NOSPACE"), http.get("/readyz")))
        .map(HttpResponse::statusCode)
        .containsExactly(503, 200, 200);
    assertThat(http.get("/readyz/linearizable_read").body()).isEqualTo("ok\n");
    assertThat(http.get("/livez/serializable_read?verbose").body())
        .isEqualTo("[+]serializable_read ok\nok\n");
    assertThat(http.get("/readyz?verbose&exclude=linearizable_read").body())
        .contains("[+]data_corruption ok")
        .doesNotContain("linearizable");
    assertThat(http.get("/livez/linearizable_read").statusCode()).isEqualTo(404);
    String metrics = http.get("/metrics").body();
    assertThat(metrics)
        .contains(
            "lockstep_etcd_full 1.0\n", "{grpc_code=\"ResourceExhausted\",grpc_method=\"Put\",");
    String manual = Files.readString(Path.of("../../../docs/reference/metrics.md"));
    assertThat(metrics.lines().filter(line -> line.startsWith("# TYPE")))
        .allMatch(line -> manual.contains("`" + line.split(" ")[2] + "`"));
    etcd.compact(etcd.delete(prefix("k")).getHeader().getRevision());
    assertThat(http.get("/health").statusCode()).isEqualTo(200);
  }

  @Test
  void badRequestsGetOneMessage() throws Exception {
    String deep = "{'success':[{'request_txn':".repeat(200) + "{}" + "}]}".repeat(200);
    for (String body :
        List.of(
            "x",
            "[]",
            "{'key",
            "{'success':{}}",
            "{'compare':[{'key':'YQ'}]}",
            "{'compare':[{'version':1.5}]}",
            "{'compare':[{'target':'X'}]}",
            deep,
            "[".repeat(5000))) {
      HttpResponse<String> response = http.post("/v3/kv/txn", body);
      assertThat(response.statusCode()).as(body).isEqualTo(400);
      assertThat(response.body()).endsWith("\"code\":3}").doesNotContain("Exception");
    }
    assertThat(http.post("/v3/kv/put", "{'key':'" + "A".repeat(9 << 20) + "'}").body())
        .contains("too large");
    assertThat(http.post("/v3/kv/txn", "{'compare':[" + "{},".repeat(500_000) + "{}]}").body())
        .contains("too large");
    String put = "{'key':'YQ=='}";
    assertThat(http.statusWith("Origin", "http://page.test", "/v3/kv/put", put)).isEqualTo(403);
    assertThat(http.statusWith("If-Match", "*", "/v3/kv/put", put)).isEqualTo(400);
    assertThat(http.statusWith("Content-Encoding", "gzip", "/v3/kv/put", put)).isEqualTo(415);
    assertThat(http.get("/v3/kv/put").statusCode()).isEqualTo(405);
    assertThat(http.post("/v2/keys", "").statusCode()).isEqualTo(404);
    assertThat(http.post("/v3/maintenance/snapshot", "").body()).contains("lockstep backup");
    assertThat(http.post("/v3/auth/authenticate", "{'name':'a'}").body())
        .contains("authentication is not enabled");
  }
}
