package dev.lockstep.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.lockstep.api.BatchExecutable;
import dev.lockstep.api.CallEnvelope;
import dev.lockstep.api.DirectQueries;
import dev.lockstep.api.Enrolment;
import dev.lockstep.api.ForbiddenException;
import dev.lockstep.api.InvocationException;
import dev.lockstep.api.MessageContext;
import dev.lockstep.api.Recoverable;
import dev.lockstep.api.Replier;
import dev.lockstep.api.Service;
import dev.lockstep.api.Snapshot;
import dev.lockstep.client.GroupGovernance;
import dev.lockstep.client.ServiceProxy;
import dev.lockstep.crypto.ClientAuthority;
import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.protocol.view.AccessRule;
import dev.lockstep.replica.ReplicaStatus;
import dev.lockstep.services.kv.KeyValueService;
import dev.lockstep.services.kv.KeyValueStore;
import dev.lockstep.testsupport.Await;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What each kind of client gets from a real group, through each entry of the library. */
@Tag("integration")
@Timeout(120)
class AccessPolicyTest {
  private static final byte[] ANY = {1};

  /** Counts its commands, says who calls, and does not say what a command needs. */
  static class Tally implements Service, DirectQueries {
    volatile long count;

    @Override
    public byte[] executeOrdered(byte[] command, MessageContext context) {
      count++;
      return command.length > 1 ? command : executeUnordered(command, context);
    }

    @Override
    public byte[] executeUnordered(byte[] query, MessageContext context) {
      return query.length > 1 ? query : (count + " " + context.enrolment()).getBytes(UTF_8);
    }

    @Override
    public byte[] answer(byte[] query, MessageContext context) {
      return executeUnordered(query, context);
    }

    @Override
    public Snapshot snapshot() {
      long now = count;
      return out -> new DataOutputStream(out).writeLong(now);
    }

    @Override
    public void restore(InputStream in) throws IOException {
      count = new DataInputStream(in).readLong();
    }
  }

  static final class BatchTally implements BatchExecutable, Recoverable {
    private final Tally one = new Tally();

    @Override
    public byte[][] executeOrdered(byte[][] commands, List<MessageContext> contexts) {
      byte[][] replies = new byte[commands.length][];
      Arrays.setAll(replies, i -> one.executeOrdered(commands[i], contexts.get(i)));
      return replies;
    }

    @Override
    public byte[] executeUnordered(byte[] query, MessageContext context) {
      return one.executeUnordered(query, context);
    }

    @Override
    public Snapshot snapshot() {
      return one.snapshot();
    }

    @Override
    public void restore(InputStream in) throws IOException {
      one.restore(in);
    }
  }

  private static String text(byte[] reply) {
    return new String(reply, UTF_8);
  }

  private static ClientId id(ServiceProxy proxy) {
    return new ClientId(proxy.id().getMostSignificantBits(), proxy.id().getLeastSignificantBits());
  }

  /** A letter for each entry that serves the client. */
  private static String served(ServiceProxy client, boolean hasDirectQueries) {
    Map<String, Function<ServiceProxy, byte[]>> entries = new LinkedHashMap<>();
    entries.put("w", proxy -> proxy.invokeOrdered(ANY));
    entries.put("k", proxy -> proxy.withIdempotencyKey("key").invokeOrdered(ANY));
    entries.put(
        "c",
        proxy ->
            proxy
                .invokeOrderedAsync(ANY, (a, b) -> a[0] != -1 && Arrays.equals(a, b), all -> ANY)
                .join());
    entries.put("r", proxy -> proxy.invokeUnordered(ANY));
    entries.put(
        "o", proxy -> proxy.invokeOrdered(CallEnvelope.wrap(CallEnvelope.Purpose.READ, "", ANY)));
    entries.put(
        "d", proxy -> hasDirectQueries ? proxy.askOne(0, ANY).join() : proxy.invokeUnordered(ANY));
    StringBuilder letters = new StringBuilder();
    entries.forEach((letter, entry) -> {
      try {
        entry.apply(client);
        letters.append(letter);
      } catch (ForbiddenException | CompletionException e) {
        assertThat(e.getCause() == null ? e : e.getCause()).isInstanceOf(ForbiddenException.class);
      }
    });
    return letters.toString();
  }

  private static void checkRoles(LocalCluster<?> cluster, boolean hasDirectQueries) {
    Map<String, String> expected =
        Map.of(
            "admin", "wkcrod", "writer", "wkcrod", "reader", "rod", "monitor", "", "owner", "",
            "other", "");
    expected.forEach((role, letters) ->
        assertThat(served(cluster.enrol(role, role), hasDirectQueries))
            .as(role)
            .isEqualTo(letters));
    assertThat(served(cluster.enrol("nobody"), hasDirectQueries)).isEmpty();
    // The admin and the writer have had four commands each executed, and nobody else any.
    assertThat(text(cluster.client().invokeUnordered(ANY))).startsWith("8 ");
    cluster.verify();
  }

  @Test
  void eachRoleGetsItsEntriesAndNoOther() {
    try (LocalCluster<Tally> cluster =
        LocalCluster.builder(4, 1, Tally::new)
            .checkedExcept(ServiceCheck.READS_CAN_BE_ORDERED)
            .start()) {
      checkRoles(cluster, true);
    }
  }

  @Test
  void alsoOfAServiceThatTakesWholeBatches() {
    try (LocalCluster<BatchTally> cluster =
        LocalCluster.builder(1, 0, BatchTally::new)
            .checkedExcept(ServiceCheck.READS_CAN_BE_ORDERED)
            .start()) {
      checkRoles(cluster, false);
    }
  }

  @Test
  void aServiceSeesWhoCallsAndARefusalNamesItsRemedy() {
    try (LocalCluster<Tally> cluster = LocalCluster.builder(1, 0, Tally::new).start()) {
      ServiceProxy alice = cluster.enrol("alice", "writer", "auditor");
      Enrolment own = Enrolment.of("local", "alice", "auditor", "writer");

      assertThat(text(alice.invokeOrdered(ANY))).isEqualTo("1 " + own);
      assertThat(text(alice.invokeUnordered(ANY))).isEqualTo("1 " + own);
      assertThat(text(alice.onBehalfOf("bob").invokeUnordered(ANY)))
          .isEqualTo("1 " + own.withUser("bob"));
      assertThat(text(alice.onBehalfOf("bob").withIdempotencyKey("1").invokeOrdered(ANY)))
          .isEqualTo("2 " + own.withUser("bob"));
      assertThatThrownBy(() -> cluster.enrol("carol").invokeUnordered(ANY))
          .hasMessageContaining("'lockstep client-cert DIR carol --renew --role ROLE'");
      ServiceProxy reader = cluster.enrol("dave", "reader");
      assertThatThrownBy(() -> reader.invokeOrdered(ANY))
          .hasMessageContaining(
              "'lockstep grant DIR " + id(reader) + " write' gives it that on all keys");
    }
  }

  @Test
  void aServiceCannotBeMadeToSayThatItsCommandWasRefused() {
    try (LocalCluster<Tally> cluster = LocalCluster.builder(1, 0, Tally::new).start()) {
      byte[] forged = ForbiddenException.reply("is revoked");

      assertThatThrownBy(() -> cluster.client().invokeOrdered(forged))
          .isInstanceOfSatisfying(
              InvocationException.class,
              e -> assertThat(e.outcome()).isEqualTo(InvocationException.Outcome.EXECUTED));
      assertThatThrownBy(() -> cluster.client().invokeUnordered(forged))
          .isInstanceOf(InvocationException.class)
          .isNotInstanceOf(ForbiddenException.class);
    }
  }

  @Test
  void aRevocationHoldsAtOnceAndAfterAStateTransfer() {
    try (LocalCluster<Tally> cluster =
        LocalCluster.builder(4, 1, Tally::new).checkpointPeriod(10).start()) {
      ServiceProxy writer = cluster.enrol("alice", "writer");
      ServiceProxy bystander = cluster.enrol("bob", "writer");
      writer.invokeOrdered(ANY);
      assertThatThrownBy(() -> new GroupGovernance(bystander).revoke(id(writer), Bytes.EMPTY))
          .hasMessageContaining("lacks the role owner");
      cluster.wipe(3);

      new GroupGovernance(cluster.enrol("boss", "owner")).revoke(id(writer), Bytes.EMPTY);

      assertThatThrownBy(() -> writer.withTimeout(Duration.ofSeconds(5)).invokeOrdered(ANY))
          .isInstanceOf(InvocationException.class);
      for (int i = 0; i < 40; i++) {
        bystander.invokeOrdered(ANY);
      }
      cluster.restart(3);
      for (int i = 0; i < 20; i++) {
        bystander.invokeOrdered(ANY);
      }
      assertThat(text(bystander.invokeUnordered(ANY))).startsWith("61 ");
      Await.until(
          "the transfer",
          () ->
              cluster.service(3).count == 61
                  && cluster.replica(3).status().state() == ReplicaStatus.State.RUNNING);
      cluster.kill(0);
      assertThatThrownBy(() -> writer.withTimeout(Duration.ofSeconds(2)).invokeOrdered(ANY))
          .isInstanceOf(InvocationException.class);
      assertThat(text(bystander.invokeOrdered(ANY)))
          .as("needs the transferred replica")
          .startsWith("62 ");
    }
  }

  @Test
  void aRuleForAPrefixCoversExactlyItsKeys() throws Exception {
    try (LocalCluster<KeyValueService> cluster =
        LocalCluster.builder(1, 0, KeyValueService::new).managed().start()) {
      AccessRule own =
          new AccessRule(
              AccessRule.role("clerk"),
              List.of("read", "write"),
              new Bytes("{organisation}/".getBytes(UTF_8)));
      cluster
          .manager()
          .change(now -> now.withAccess(now.access().orElseThrow().and(List.of(own))), 60);
      KeyValueStore clerk = new KeyValueStore(cluster.enrol("carol", "clerk"));

      clerk.put("local/a".getBytes(UTF_8), ANY);

      assertThat(
              clerk.count(
                  Optional.of("local/".getBytes(UTF_8)), Optional.of("local0".getBytes(UTF_8))))
          .isEqualTo(1);
      assertThatThrownBy(() ->
              clerk.count(
                  Optional.of("local/".getBytes(UTF_8)), Optional.of("local1".getBytes(UTF_8))))
          .isInstanceOf(ForbiddenException.class);
      assertThatThrownBy(() -> clerk.put("local".getBytes(UTF_8), ANY))
          .isInstanceOf(ForbiddenException.class);
      assertThatThrownBy(() -> clerk.get("other/a".getBytes(UTF_8)))
          .isInstanceOf(ForbiddenException.class);
    }
  }

  @Test
  void onlyAClientThatMayReadGetsPushes() throws Exception {
    List<UUID> listeners = new CopyOnWriteArrayList<>();
    Replier toAll =
        (context, command, result, outbox) -> {
          listeners.forEach(each -> outbox.push(each, ANY));
          return result;
        };
    try (LocalCluster<Tally> cluster =
        LocalCluster.builder(1, 0, Tally::new).replier(toAll).start()) {
      List<String> heard = new CopyOnWriteArrayList<>();
      for (String role : List.of("monitor", "reader")) {
        ServiceProxy client = cluster.enrol(role, role);
        client.onPush((instance, position, index, message) -> heard.add(role));
        served(client, false);
        listeners.add(client.id());
      }

      cluster.client().invokeOrdered(ANY);
      cluster.client().invokeOrdered(ANY);

      Await.until("both pushes", () -> heard.size() >= 2);
      assertThat(heard).containsExactly("reader", "reader");
    }
  }

  @Test
  void aUnitTestHasEnrolledCallers() {
    TestContexts contexts = new TestContexts();
    Tally service = new Tally();
    Enrolment reader = Enrolment.of("acme", "alice", "reader");

    assertThat(text(contexts.invoker(service, reader).invokeUnordered(ANY)))
        .isEqualTo("0 " + reader);
    assertThatThrownBy(() -> contexts.invoker(service, reader).invokeOrdered(ANY))
        .isInstanceOf(ForbiddenException.class);
  }

  @Test
  void aClientOfNoOrganisationLearnsWhyItGetsNoAnswer() {
    try (LocalCluster<Tally> cluster = LocalCluster.builder(1, 0, Tally::new).start()) {
      ServiceProxy foreign =
          cluster.enrol(ClientAuthority.generate("foreign"), "eve", ClientAuthority.LONG, "admin");

      Await.until(
          "the reason",
          () ->
              catchThrowable(() -> foreign.withTimeout(Duration.ofMillis(500)).invokeUnordered(ANY))
                  .getMessage()
                  .contains("of no organisation"));
    }
  }
}
