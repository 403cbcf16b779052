package com.example.web;

import static org.assertj.core.api.Assertions.assertThat;

import com.example.bank.Bank;
import com.example.bank.BankService;
import dev.lockstep.api.ClientIdentity;
import dev.lockstep.api.InvocationException;
import dev.lockstep.client.ServiceProxy;
import dev.lockstep.config.ClientDirectory;
import dev.lockstep.config.ClusterConfig;
import dev.lockstep.config.ClusterDirectory;
import dev.lockstep.config.ClusterKeys;
import dev.lockstep.config.Durability;
import dev.lockstep.config.ReplicaDirectory;
import dev.lockstep.replica.DiskVoteFiles;
import dev.lockstep.replica.ServiceReplica;
import dev.lockstep.testkit.process.FreePorts;
import dev.lockstep.typed.TypedClient;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.webmvc.test.autoconfigure.AutoConfigureMockMvc;
import org.springframework.http.MediaType;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;
import org.springframework.test.web.servlet.assertj.MockMvcTester;
import org.springframework.test.web.servlet.assertj.MvcTestResult;

/** The application calls four replicas of the bank, which run in this JVM. */
@SpringBootTest
@AutoConfigureMockMvc
@DirtiesContext
@Timeout(120)
class BankApplicationTest {
  private static final List<ServiceReplica> replicas = new ArrayList<>();
  private static ClientDirectory client;
  private static ServiceProxy adminProxy;
  private static Bank admin;

  @Autowired private MockMvcTester web;

  @BeforeAll
  static void startTheBank(@TempDir Path folder) throws IOException {
    ClusterKeys keys = ClusterKeys.generate(4);
    ClusterConfig config =
        ClusterConfig.builder("bank")
            .hosts(keys, Collections.nCopies(4, "127.0.0.1"), FreePorts.findConsecutive(40))
            .build();
    ClusterDirectory cluster =
        ClusterDirectory.create(folder, config, keys, Durability.DURABLE, new DiskVoteFiles());
    adminProxy = ServiceProxy.builder(cluster.issueClient("admin")).build();
    admin = TypedClient.of(Bank.class, adminProxy).service();
    ClientIdentity identity = new ClientIdentity(adminProxy.id());
    for (Path replica : cluster.replicas()) {
      replicas.add(
          ServiceReplica.hosting(
                  ReplicaDirectory.open(replica), host -> new BankService(host, identity))
              .start());
    }
    client = cluster.issueClient("web");
  }

  @DynamicPropertySource
  static void nameTheClientFolder(DynamicPropertyRegistry properties) {
    properties.add("lockstep.client", () -> client.path().toString());
  }

  @AfterAll
  static void stopTheBank() {
    adminProxy.close();
    replicas.forEach(ServiceReplica::close);
  }

  @Test
  void aRepeatedTransferIsMadeOnce() throws IOException {
    assertThat(open("open-1", "checking")).hasStatus(201);
    assertThat(open("open-2", "savings")).hasStatus(201);
    admin.deposit("checking", 100);

    MvcTestResult first = transfer("rent", "checking", "savings", 30);
    assertThat(first).hasStatus(201);
    assertThat(transfer("rent", "checking", "savings", 30))
        .hasStatus(201)
        .hasBodyTextEqualTo(first.getResponse().getContentAsString());
    assertProblem(transfer("rent", "checking", "savings", 31), 422, "not-accepted");
    assertThat(web.get().uri("/accounts/checking"))
        .bodyJson()
        .extractingPath("balance")
        .isEqualTo(70);
  }

  @Test
  void refusalsHaveTheirStatuses() {
    admin.open("reserve");
    assertThat(open("a", "empty")).hasStatus(201);
    assertProblem(open("b", "no spaces"), 400, "invalid-argument");
    assertProblem(transfer("c", "reserve", "empty", 1), 403, "forbidden");
    assertProblem(web.get().uri("/accounts/nobody").exchange(), 404, "not-found");
    assertProblem(open("d", "empty"), 409, "conflict");
    assertProblem(transfer("e", "empty", "reserve", 1_000_000), 422, "insufficient-funds");
  }

  @Test
  void aWriteNeedsAKeyAndAllItsFields() {
    String body = "{\"name\": \"keyless\"}";
    assertThat(web.post().uri("/accounts").contentType(MediaType.APPLICATION_JSON).content(body))
        .hasStatus(400);
    assertThat(post("/accounts", "k".repeat(256), body)).hasStatus(400);
    assertThat(post("/accounts", "f", "{}")).hasStatus(400);
  }

  @Test
  void anUnknownOutcomeInvitesARepetition() {
    InvocationException timeout =
        new InvocationException(InvocationException.Outcome.MAY_EXECUTE, "no quorum");
    assertThat(new Problems().failed(timeout).getStatus()).isEqualTo(503);
  }

  private MvcTestResult open(String key, String name) {
    return post("/accounts", key, "{\"name\": \"%s\"}".formatted(name));
  }

  private MvcTestResult transfer(String key, String from, String to, long amount) {
    String body = "{\"from\": \"%s\", \"to\": \"%s\", \"amount\": %s}".formatted(from, to, amount);
    return post("/transfers", key, body);
  }

  private MvcTestResult post(String path, String key, String body) {
    return web.post()
        .uri(path)
        .header("Idempotency-Key", key)
        .contentType(MediaType.APPLICATION_JSON)
        .content(body)
        .exchange();
  }

  private static void assertProblem(MvcTestResult result, int status, String code) {
    assertThat(result).hasStatus(status).bodyJson().extractingPath("code").isEqualTo(code);
  }
}
