package dev.lockstep.cli.secret;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.lockstep.api.Invoker;
import dev.lockstep.apps.secret.SecretClient;
import dev.lockstep.cli.GroupSessions;
import dev.lockstep.cli.fixtures.Commands;
import dev.lockstep.cli.fixtures.GroupTest;
import dev.lockstep.client.ServiceProxy;
import dev.lockstep.config.ClientDirectory;
import dev.lockstep.config.ClusterDirectory;
import dev.lockstep.launch.GroupSession;
import dev.lockstep.protocol.view.View;
import dev.lockstep.protocol.view.ViewChange;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("integration")
class SecretOwnersTest extends GroupTest {
  private EmbeddedReplicas replicas;

  private void start(String options) throws IOException {
    group.ok("secret init @g --base-port " + group.basePort() + options);
    replicas = new EmbeddedReplicas(group);
    replicas.follow();
    group.ok("client-cert @g leaver --role admin");
    Files.writeString(group.path("value"), "hunter2");
    group.ok("secret put @g/client-leaver db/root @value --reader client");
  }

  @AfterEach
  void stop() {
    replicas.close();
  }

  @Test
  void secretOfAnOlderGroupOutlivesItsOwner() throws IOException {
    start(" --founded-under 2");
    group.ok("client-cert @g stranger");
    assertThat(group.refused("view revoke @g leaver")).contains("--give-up db/root");
    assertThat(group.ok("view revoke @g leaver --force")).contains("given up", "db/root");
    assertThat(group.run("secret status @g").out()).contains("NO USABLE OWNER");
    assertThat(group.refused("secret promote @g db/root client")).contains("lockstep upgrade");
    group.ok("upgrade @g --yes");
    assertThat(group.refused("secret promote @g db/root stranger"))
        .contains("neither an owner nor a reader");
    group.ok("secret promote @g db/root client");
    assertThat(group.refused("secret revoke @g db/root client")).contains("no owner left");
    group.refused("secret get @g/client-stranger db/root");
    group.ok("view set-faults @g 0");
    group.ok("secret reshare @g db/root");
    assertThat(group.ok("secret status @g")).contains("of which 2 give");
    assertThat(group.refused("secret reshare @g db/root --threshold 1")).contains("at least 2");
    assertThat(group.ok("secret history @g db/root"))
        .containsSubsequence("promote", "refused-read", "reshare");
    assertThat(group.ok("secret creators @g db/ --add client")).contains("WARNING");
    group.ok("grant @g everybody read,write,list --only");
    group.ok("secret discard @g db/root");
    assertThat(group.refused("secret put @g/client-stranger db/root @value"))
        .contains("have not let this client create");
    group.ok("secret put @g db/root @value --if-version 0");
    assertThat(group.refused("secret put @g db/root @value --if-version 0"))
        .contains("expected version");
    group.ok("secret put @g db/root @value --if-version 4");
  }

  @Test
  void backupAndTwoSigningKeysGiveTheValueInBothWays() throws IOException {
    start("");
    group.ok("backup @g/replica-" + replicas.host().replica() + " @b --no-vouchers");
    replicas.close();
    group.delete("g/replica-2", "g/replica-3");
    String recover = "secret recover @b db/root ";
    String recipient =
        group.ok(recover + "--new-key --out @key").replaceAll("(?s).*--for (\\w+).*", "$1");
    for (String kept : List.of("g/replica-0", "g/replica-1")) {
      group.delete(
          kept + "/data",
          kept + "/replica.yaml",
          kept + "/tls-key.pem",
          kept + "/tls-certificate.pem");
      group.ok(
          recover
              + "--signing-key @"
              + kept
              + "/signing-key.pem --for "
              + recipient
              + " --out @"
              + kept
              + ".share");
    }
    String combine =
        recover + "--recipient-key @key --out @found --share @g/replica-0.share --share ";
    assertThat(group.run(combine + "@g/replica-0.share").err()).contains("too few");
    group.ok(combine + "@g/replica-1.share");
    assertThat(group.path("found")).hasContent("hunter2");
    String restore = "restore @b @g --forget-later-decisions --accept-unvouched --replace 2,3";
    assertThat(group.refused(restore + ",1")).contains("'db/root' would keep 1 shares");
    group.ok(restore);
    replicas.follow();
    group.ok("secret resume @g");
    group.ok("secret get @g db/root --out @read");
    assertThat(group.path("read")).hasContent("hunter2");
  }

  @Test
  void faultsRiseOnlyOnceTheValueWasNeverSharedUnderALowerThreshold() throws IOException {
    start(" --replicas 7 --faults 1");
    String put = "secret put @g/client-leaver db/root @value";
    group.ok("secret reshare @g/client-leaver --threshold 3");
    assertThat(group.refused("view set-faults @g 2")).contains("new value", "--give-up db/root");
    assertThat(group.refused(put + " --new-value")).contains("not new");
    group.ok("view set-faults @g 2 --give-up db/root");
    Commands.Output status = group.run("secret status @g");
    assertThat(status.out()).contains("f replicas CAN READ IT");
    assertThat(status.err()).contains("--new-value");
    assertThat(group.json("secret status @g").get("exposed")).hasToString("[\"db/root\"]");
    Files.writeString(group.path("other"), "hunter3");
    group.ok("secret put @g/client-leaver db/root @other --new-value");
    assertThat(group.ok("secret status @g")).doesNotContain("CAN READ", "MAY read");

    group.ok("secret delete @g/client-leaver db/root");
    group.ok(put);
    assertThat(group.ok("secret status @g")).as("the first value is back").contains("MAY read");
    group.ok("view set-faults @g 1");
    assertThat(group.refused("view set-faults @g 2")).contains("--new-value");
    Files.writeString(group.path("value"), "hunter4");
    group.ok(put + " --new-value");
    group.ok("view set-faults @g 2");
  }

  @Test
  void firstVersionOfTheServiceCannotVouchForEarlierThresholds() throws IOException {
    start(" --replicas 7 --faults 1 --founded-under 2");
    group.ok("secret reshare @g/client-leaver --threshold 3");
    assertThat(group.refused("view set-faults @g 2")).contains("lockstep upgrade");
    assertThat(group.json("secret status @g").get("possibly_exposed")).hasSize(1);
    group.ok("upgrade @g --yes");
    group.ok("secret reshare @g/client-leaver db/root");
    assertThat(group.refused("view set-faults @g 2")).contains("new value");
    Files.writeString(group.path("value"), "hunter3");
    group.ok("secret put @g/client-leaver db/root @value --new-value");
    group.ok("view set-faults @g 2");
  }

  @Test
  void operatorHearsOfASecretThatWasWrittenAfterTheCheck() throws Exception {
    start(" --replicas 7 --faults 1");
    group.ok("secret delete @g/client-leaver db/root");
    StringWriter out = new StringWriter();
    GroupSession.Listener real =
        GroupSessions.listener(new PrintWriter(out), new SecretApplication());
    GroupSession.Listener late =
        new GroupSession.Listener() {
          @Override
          public void progress(String line) {}

          @Override
          public void check(GroupSession session, ViewChange change) throws InterruptedException {
            real.check(session, change);
            group.ok("secret put @g late @value");
          }

          @Override
          public void changed(GroupSession session, View before) {
            real.changed(session, before);
          }
        };
    try (GroupSession session =
        new GroupSession(ClusterDirectory.open(group.path("g")), late, 30)) {
      session.change(view -> view.withFaults(2));
    }
    assertThat(out.toString()).contains("WARNING", "'late' could be read by f = 2", "new value");
  }

  @Test
  void writerHearsThatFaultsRoseWhileItsWriteWasOnTheWay() throws Exception {
    start(" --replicas 7 --faults 1");
    try (ServiceProxy proxy =
        ServiceProxy.builder(ClientDirectory.open(group.path("g/client"))).build()) {
      Invoker slow =
          new Invoker() {
            @Override
            public CompletableFuture<byte[]> invokeOrderedAsync(byte[] operation) {
              group.ok("view set-faults @g 2 --force");
              return proxy.invokeOrderedAsync(operation);
            }

            @Override
            public byte[] invokeOrdered(byte[] operation) {
              return invokeOrderedAsync(operation).join();
            }

            @Override
            public CompletableFuture<byte[]> invokeUnorderedAsync(byte[] operation) {
              return proxy.invokeUnorderedAsync(operation);
            }

            @Override
            public byte[] invokeUnordered(byte[] operation) {
              return proxy.invokeUnordered(operation);
            }
          };
      SecretClient client = new SecretClient(proxy, slow, Duration.ofSeconds(20));
      assertThatThrownBy(() -> client.put("late", new byte[1], List.of()))
          .hasMessageContaining("f rose");
    }
  }
}
