package dev.lockstep.apps.secret;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.lockstep.api.DirectQueries;
import dev.lockstep.api.Invoker;
import dev.lockstep.api.ManagedService;
import dev.lockstep.api.MessageContext;
import dev.lockstep.api.Service;
import dev.lockstep.api.ServiceHost;
import dev.lockstep.api.Snapshot;
import dev.lockstep.apps.secret.SecretException.Reason;
import dev.lockstep.client.ServiceProxy;
import dev.lockstep.config.ManagerApprovals;
import dev.lockstep.crypto.Hpke;
import dev.lockstep.services.command.ByteReader;
import dev.lockstep.services.command.ByteWriter;
import dev.lockstep.services.command.Remote;
import dev.lockstep.testkit.LocalCluster;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Faulty replicas, writers and readers against one group of four. */
@Timeout(120)
@Tag("integration")
class SecrecyTest {
  private static final byte[] VALUE = "correct horse battery staple".getBytes(UTF_8);
  private static final SecureRandom RANDOM = new SecureRandom();
  private static final Map<Integer, UnaryOperator<byte[]>> LIES = new ConcurrentHashMap<>();

  @TempDir static Path folder;
  private static LocalCluster<Tapped> cluster;
  private static ServiceProxy owner;
  private static ServiceProxy other;
  private static volatile byte[] generation = {};

  /** The service as a replica's operator can see and change it. */
  static final class Tapped implements Service, DirectQueries, ManagedService {
    final ServiceHost host;
    final SecretService service;
    final List<byte[]> traffic = new CopyOnWriteArrayList<>();

    Tapped(ServiceHost host) {
      this.host = host;
      InvocationHandler restored =
          (proxy, method, arguments) ->
              method.getName().equals("generation") ? generation : method.invoke(host, arguments);
      service =
          new SecretService(
              (ServiceHost)
                  Proxy.newProxyInstance(
                      ServiceHost.class.getClassLoader(),
                      new Class<?>[] {ServiceHost.class},
                      restored));
    }

    private byte[] seen(byte[] bytes) {
      traffic.add(bytes == null ? new byte[0] : bytes);
      return bytes;
    }

    @Override
    public byte[] executeOrdered(byte[] command, MessageContext context) {
      return seen(service.executeOrdered(seen(command), context));
    }

    @Override
    public byte[] executeUnordered(byte[] query, MessageContext context) {
      return seen(service.executeUnordered(seen(query), context));
    }

    @Override
    public byte[] answer(byte[] query, MessageContext context) {
      return LIES.getOrDefault(host.replica(), UnaryOperator.identity())
          .apply(seen(service.answer(seen(query), context)));
    }

    @Override
    public Snapshot snapshot() {
      return service.snapshot();
    }

    @Override
    public void restore(InputStream in) throws IOException {
      service.restore(in);
    }

    @Override
    public void setApprovals(Approvals approvals) {
      service.setApprovals(approvals);
    }
  }

  @BeforeAll
  static void start() {
    cluster =
        LocalCluster.hosting(4, 1, Tapped::new)
            .managed()
            .onDisk(folder)
            .checkpointPeriod(10)
            .start();
    owner = cluster.client();
    other = cluster.newClient();
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  @AfterEach
  void stopLying() {
    LIES.clear();
  }

  private static SecretClient as(ServiceProxy proxy) {
    return new SecretClient(proxy, Duration.ofSeconds(20));
  }

  private static void assertFails(ThrowingCallable call, Reason reason) {
    assertThatThrownBy(call)
        .isInstanceOfSatisfying(
            SecretException.class, e -> assertThat(e.reason()).isEqualTo(reason));
  }

  /** An ordered read, as a reader that follows no client library makes it. */
  private static Envelope read(ServiceProxy proxy, String name, Hpke oneTime) {
    byte[] command =
        Remote.command(Operation.FORMAT, Operation.READ)
            .text(name)
            .bytes(oneTime.publicKey())
            .toByteArray();
    return new Remote(proxy, Operation.FORMAT)
        .call(
            new Remote.Call<>(
                command,
                true,
                reply -> {
                  assertThat(reply.flag()).isTrue();
                  SecretInfo.read(reply);
                  return Records.Content.read(reply).envelope();
                }));
  }

  private static void write(ServiceProxy proxy, String name, Envelope envelope) {
    ByteWriter command =
        envelope.writeTo(Remote.command(Operation.FORMAT, Operation.PUT).text(name).i64(1)).i32(0);
    assertThat(
            new Remote(proxy, Operation.FORMAT)
                .call(new Remote.Call<>(command.toByteArray(), true, ByteReader::flag)))
        .isTrue();
  }

  private static Hpke keyOf(int replica) {
    return new Hpke(cluster.service(replica).host.deriveSecret(ShareQueries.KEY_PURPOSE));
  }

  private static List<byte[]> answers(ServiceProxy proxy, String name, long version, Hpke oneTime) {
    return Stream.of(0, 1, 2, 3)
        .map(replica ->
            proxy
                .askOne(replica, ShareQueries.shareQuery(name, version, oneTime.publicKey()))
                .join())
        .filter(answer -> answer.length > 0)
        .toList();
  }

  private static boolean resume(byte[] resumed) {
    Resumption resumption = new Resumption(resumed);
    return as(other)
        .resume(
            resumption,
            new ManagerApprovals(cluster.config(), other.view())
                .extend(resumption.statement(), new byte[0], cluster.managerKeys()));
  }

  /** A gateway is one client, and a replica keeps only a client's last keys for a secret. */
  @Test
  void aReadThatManyOthersOvertakeStillGetsItsShares() {
    as(owner).put("popular", VALUE, List.of());
    InvocationHandler overtaken =
        (proxy, method, arguments) -> {
          Object reply = method.invoke(owner, arguments);
          if (method.getName().startsWith("invokeOrdered")) {
            for (int i = 0; i < 100; i++) {
              read(owner, "popular", Hpke.generate(RANDOM));
            }
          }
          return reply;
        };
    Invoker calls =
        (Invoker)
            Proxy.newProxyInstance(
                Invoker.class.getClassLoader(), new Class<?>[] {Invoker.class}, overtaken);

    assertThat(new SecretClient(owner, calls, Duration.ofSeconds(10)).get("popular"))
        .isEqualTo(VALUE);
  }

  @Test
  void afterARestoreNoShareIsGivenUntilTheManagersResume() {
    as(owner).put("restored", VALUE, List.of());
    Hpke oneTime = Hpke.generate(RANDOM);
    read(owner, "restored", oneTime);
    generation = new byte[] {1};
    try {
      assertThat(as(other).resume(new Resumption(generation), new byte[0])).isFalse();
      assertThat(resume(new byte[] {2})).isTrue();
      assertThat(answers(owner, "restored", 1, oneTime)).isEmpty();
      assertThat(resume(generation)).isTrue();
      assertThat(answers(owner, "restored", 1, oneTime)).isNotEmpty();
    } finally {
      generation = new byte[0];
      resume(generation);
    }
  }

  @Test
  void oneReplicaHasOneShareAndTwoHaveTheValue() throws IOException {
    as(owner).put("stolen", VALUE, List.of());
    for (int i = 0; i < 20; i++) {
      assertThat(as(owner).get("stolen")).isEqualTo(VALUE);
    }
    Envelope envelope = read(owner, "stolen", Hpke.generate(RANDOM));
    Binding binding = new Binding(owner.cluster(), "stolen", 1, owner.id());
    Map<Integer, byte[]> shares = new HashMap<>();
    for (Envelope.Slot slot : envelope.slots()) {
      assertThat(keyOf(0).open(binding.stored(slot.replica()), slot.sealed()).isPresent())
          .isEqualTo(slot.replica() == 0);
      shares.put(
          slot.replica(),
          keyOf(slot.replica()).open(binding.stored(slot.replica()), slot.sealed()).orElseThrow());
    }
    assertThat(Sharing.open(envelope, binding, Map.of(0, shares.get(0)))).isEmpty();
    assertThat(
            Sharing.open(envelope, binding, Map.of(0, shares.get(0), 1, shares.get(1)))
                .orElseThrow())
        .isEqualTo(VALUE);

    List<byte[]> loot = new ArrayList<>(cluster.service(0).traffic);
    cluster.kill(0);
    try (Stream<Path> files = Files.walk(folder)) {
      for (Path file :
          files
              .filter(Files::isRegularFile)
              .filter(each -> folder.relativize(each).getName(0).toString().endsWith("0"))
              .toList()) {
        loot.add(Files.readAllBytes(file));
      }
    }
    cluster.restart(0);
    String all =
        String.join("", loot.stream().map(bytes -> new String(bytes, ISO_8859_1)).toList());
    assertThat(all.contains(new String(envelope.ciphertext(), ISO_8859_1))).isTrue();
    for (byte[] hidden :
        Stream.concat(Stream.of(VALUE, Sharing.combine(envelope, shares)), shares.values().stream())
            .toList()) {
      assertThat(all.contains(new String(Arrays.copyOf(hidden, 16), ISO_8859_1))).isFalse();
    }
  }

  @Test
  void wrongMissingAndReplayedSharesChangeNothing() {
    as(owner).put("lied", VALUE, List.of());
    byte[][] earlier = {null};
    List<UnaryOperator<byte[]>> lies =
        List.of(
            answer -> null,
            answer -> ShareQueries.UNREADABLE,
            answer -> new byte[Envelope.SHARE_BYTES],
            answer -> new byte[Envelope.SHARE_BYTES + Hpke.OVERHEAD_BYTES],
            answer -> earlier[0] = earlier[0] == null ? answer : earlier[0]);
    for (UnaryOperator<byte[]> lie : lies) {
      LIES.put(0, lie);
      for (int i = 0; i < 3; i++) {
        assertThat(as(owner).get("lied")).isEqualTo(VALUE);
      }
    }
  }

  @Test
  void aReplicaThatSealsAFalseShareIsIgnored() {
    as(owner).put("false", VALUE, List.of());
    Envelope envelope = read(owner, "false", Hpke.generate(RANDOM));
    assertThat(Sharing.matches(envelope.slots().get(0), new byte[Envelope.SHARE_BYTES])).isFalse();
    LIES.put(1, answer -> new byte[Hpke.KEY_BYTES]);
    assertThat(as(owner).put("false", VALUE, List.of()).holders()).doesNotContain(1).hasSize(3);
    assertThat(as(owner).get("false")).isEqualTo(VALUE);
  }

  @Test
  void aShareNeedsARecordedReadOfTheCurrentVersionByACurrentReader() {
    as(owner).put("guarded", VALUE, List.of());
    Hpke oneTime = Hpke.generate(RANDOM);
    assertFails(() -> as(other).get("guarded"), Reason.NOT_A_READER);
    read(owner, "guarded", oneTime);
    as(owner).grant("guarded", other.id(), false);
    assertThat(answers(other, "guarded", 1, oneTime)).isEmpty();

    read(other, "guarded", oneTime);
    assertThat(answers(other, "guarded", 1, oneTime)).hasSizeGreaterThan(1);
    assertThat(answers(other, "guarded", 1, Hpke.generate(RANDOM))).isEmpty();
    assertFails(() -> as(other).reshare("guarded"), Reason.NOT_AN_OWNER);
    assertFails(() -> as(other).put("guarded", VALUE, List.of()), Reason.NOT_AN_OWNER);

    as(owner).revoke("guarded", other.id());
    assertThat(answers(other, "guarded", 1, oneTime))
        .as("only a replica that lags")
        .hasSizeLessThan(2);
    as(owner).put("guarded", VALUE, List.of(other.id()));
    assertThat(answers(other, "guarded", 2, oneTime)).isEmpty();
  }

  @Test
  void aNameThatAnotherClientHasPreparedIsNotWrittenUnawares() {
    as(other).put("planted", new byte[1], List.of());
    as(other).grant("planted", owner.id(), true);
    as(other).delete("planted");
    assertFails(() -> as(owner).put("planted", VALUE, List.of()), Reason.CREATED_BY_ANOTHER);
    assertFails(() -> as(other).get("planted"), Reason.UNKNOWN);

    as(owner).putAsCoOwner("planted", VALUE, List.of());
    assertThat(as(other).get("planted")).isEqualTo(VALUE);
    as(other).revoke("planted", owner.id());
    assertFails(() -> as(owner).putAsCoOwner("planted", VALUE, List.of()), Reason.NOT_AN_OWNER);
  }

  @Test
  void aGrantDoesNotPretendToMakeAnOwnerAReader() {
    as(owner).put("demoted", VALUE, List.of());
    as(owner).grant("demoted", other.id(), true);
    assertThatThrownBy(() -> as(owner).grant("demoted", other.id(), false))
        .hasMessageContaining("revoke it first");
  }

  @Test
  void copiedSharesAreOfNoUse() {
    as(owner).put("original", VALUE, List.of());
    write(other, "copy", read(owner, "original", Hpke.generate(RANDOM)));
    assertFails(() -> as(other).get("copy"), Reason.WRITER_AT_FAULT);
    Hpke oneTime = Hpke.generate(RANDOM);
    read(other, "copy", oneTime);
    assertThat(answers(other, "copy", 1, oneTime))
        .isNotEmpty()
        .containsOnly(ShareQueries.UNREADABLE);
  }

  @Test
  void sharesOfTwoKeysGiveOneValueOrBlameTheWriter() {
    Binding binding = new Binding(other.cluster(), "mixed", 1, other.id());
    SortedMap<Integer, byte[]> keys = new TreeMap<>();
    List.of(0, 1, 2, 3).forEach(replica -> keys.put(replica, keyOf(replica).publicKey()));
    Envelope one = Sharing.seal(VALUE, binding, 2, keys, RANDOM);
    Envelope two = Sharing.seal(new byte[VALUE.length], binding, 2, keys, RANDOM);
    write(
        other,
        "mixed",
        new Envelope(
            2,
            one.commitment(),
            one.ciphertext(),
            Stream.concat(one.slots().stream().limit(2), two.slots().stream().skip(2)).toList()));

    List.of(2, 3).forEach(replica -> LIES.put(replica, answer -> null));
    assertThat(as(other).get("mixed")).isEqualTo(VALUE);
    LIES.clear();
    List.of(0, 1).forEach(replica -> LIES.put(replica, answer -> null));
    assertFails(() -> as(other).get("mixed"), Reason.WRITER_AT_FAULT);
  }

  @Test
  void aFullStoreStillReadsRevokesAndDeletesAndKeepsTheHistory() {
    SecretClient secrets = as(owner);
    secrets.put("full", VALUE, List.of(other.id()));
    UnaryOperator<byte[]> approve =
        statement ->
            new ManagerApprovals(cluster.config(), owner.view())
                .extend(statement, new byte[0], cluster.managerKeys());
    assertThat(secrets.quota().set(0, OptionalLong.of(1), approve)).isTrue();
    try {
      assertThatThrownBy(() -> secrets.put("more", VALUE, List.of())).hasMessageContaining("quota");
      as(other).get("full");
      as(other).get("full");
      secrets.revoke("full", other.id());
      assertFails(() -> secrets.revoke("full", owner.id()), Reason.LAST_OWNER);
      secrets.delete("full");
    } finally {
      secrets.quota().set(1, OptionalLong.empty(), approve);
    }
    assertFails(() -> secrets.get("full"), Reason.UNKNOWN);
    assertFails(() -> as(other).put("full", VALUE, List.of()), Reason.NOT_AN_OWNER);
    assertThat(secrets.history("full").stream().map(event -> event.kind() + " " + event.count()))
        .containsExactly("PUT 1", "GRANT_READER 1", "READ 2", "REVOKE 1", "DELETE 1");
    assertThat(secrets.put("full", VALUE, List.of()).version()).isEqualTo(2);
  }
}
