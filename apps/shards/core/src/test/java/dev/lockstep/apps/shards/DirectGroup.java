package dev.lockstep.apps.shards;

import static dev.lockstep.apps.shards.Fixtures.bytes;
import static dev.lockstep.apps.shards.Fixtures.range;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.api.Attesting;
import dev.lockstep.api.ServiceCondition;
import dev.lockstep.api.ServiceHealth;
import dev.lockstep.api.Snapshot;
import dev.lockstep.config.ClusterConfig;
import dev.lockstep.config.ClusterKeys;
import dev.lockstep.config.Trust;
import dev.lockstep.crypto.NoteKey;
import dev.lockstep.crypto.ReplicaCredentials;
import dev.lockstep.crypto.ReplicaSigner;
import dev.lockstep.crypto.SignedNote;
import dev.lockstep.services.command.ByteReader;
import dev.lockstep.services.command.ByteWriter;
import dev.lockstep.services.command.QuotaClient;
import dev.lockstep.services.command.Remote;
import dev.lockstep.services.kv.KeyValueService;
import dev.lockstep.services.kv.KeyValueStore;
import dev.lockstep.testkit.TestClock;
import dev.lockstep.testkit.TestContexts;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** A group whose one service is called directly, and whose notes the test signs with real keys. */
final class DirectGroup {
  static final long STORE = 7;
  static final UUID STRANGER = new UUID(5, 5);

  private static final Map<String, ClusterKeys> KEYS = new HashMap<>();

  /** One clock for all groups. */
  private static final TestClock CLOCK = new TestClock();

  private static final TestContexts CONTEXTS = new TestContexts(CLOCK);

  final String name;
  long nanos;
  Shard shard;
  KeyValueService data;

  private final ClusterKeys keys;

  private ClusterConfig cluster;

  /** The group refused a call for a key. */
  static final class Redirect extends RuntimeException {
    private static final long serialVersionUID = 1L;
    final transient Claim claim;

    Redirect(Claim claim) {
      super(claim.toString(), null, false, false);
      this.claim = claim;
    }
  }

  /** What a mover holds of a slice. */
  record Parcel(Move slice, byte[] data, String note) {}

  DirectGroup(String name) {
    this.name = name;
    keys = KEYS.computeIfAbsent(name, any -> ClusterKeys.generate(4));
    cluster = ClusterConfig.builder(name).local(keys).faults(1).build();
    create();
  }

  private void create() {
    host(new KeyValueService(), Fixtures::withSmallSlices);
  }

  /** Goes on with a new shard around this service. */
  void host(KeyValueService service, Function<KeyValueService, Partitionable> partitions) {
    data = service;
    shard = new Shard(partitions.apply(data), () -> nanos);
    shard.setApprovals(Arrays::equals);
  }

  /** A store in which the first group owns all keys. */
  static List<DirectGroup> store(String... names) {
    List<DirectGroup> groups = Stream.of(names).map(DirectGroup::new).toList();
    for (DirectGroup group : groups) {
      boolean isFirst = group.name.equals(names[0]);
      group.approved(
          Operation.JOIN,
          out -> out.i64(STORE).text(group.name).text(group.generation()).flag(isFirst));
    }
    introduce(groups);
    return groups;
  }

  static void introduce(List<DirectGroup> groups) {
    for (DirectGroup group : groups) {
      groups.stream()
          .filter(other -> other != group)
          .forEach(other ->
              group.approved(
                  Operation.INTRODUCE, out -> out.text(other.name).bytes(other.trust())));
    }
  }

  static void pass(Duration time) {
    CLOCK.advance(time);
  }

  byte[] trust() {
    return Trust.of(cluster, List.of()).encode();
  }

  String generation() {
    return NoteKey.prefix(cluster.domains().now());
  }

  <T> T callAs(UUID client, byte[] command, Remote.Results<T> results) {
    return Wire.results(name, shard.executeOrdered(command, CONTEXTS.ordered(client)), results);
  }

  <T> T call(Operation operation, Consumer<ByteWriter> fields, Remote.Results<T> results) {
    return callAs(TestContexts.CLIENT, operation.with(fields), results);
  }

  void call(Operation operation, Consumer<ByteWriter> fields) {
    call(operation, fields, in -> true);
  }

  byte[] approvedCommand(Operation operation, Consumer<ByteWriter> writer) {
    byte[] fields = Wire.encode(writer);
    byte[] approval =
        Membership.statement(operation, status().identity().serial(), TestContexts.CLIENT, fields);
    return operation.with(out -> out.bytes(fields).bytes(approval));
  }

  void approved(Operation operation, Consumer<ByteWriter> fields) {
    callAs(TestContexts.CLIENT, approvedCommand(operation, fields), in -> true);
  }

  GroupStatus status() {
    return call(Operation.STATUS, out -> {}, GroupStatus::read);
  }

  /** Calls fail with a {@link Redirect} unless this group owns the keys. */
  KeyValueStore store() {
    return new KeyValueStore(
        new RoutedInvoker(
            (command, ordered, blocking) -> {
              byte[] wrapped = Operation.CALL.with(command);
              byte[] reply =
                  ordered
                      ? shard.executeOrdered(wrapped, CONTEXTS.ordered())
                      : shard.executeUnordered(wrapped, CONTEXTS.unordered());
              if (reply[0] == Wire.NOT_HERE) {
                reply[0] = Wire.OK;
                throw new Redirect(Wire.results(name, reply, Claim::read));
              }
              return CompletableFuture.completedFuture(Wire.rest(reply));
            },
            () -> false));
  }

  boolean serves(String key) {
    try {
      store().get(Fixtures.bytes(key));
      return true;
    } catch (Redirect e) {
      return false;
    }
  }

  /** The keys in its service and in its sealed slices. */
  List<String> storedKeys() {
    KeyValueService all = new KeyValueService();
    KeyValuePartitions copy = new KeyValuePartitions(all);
    copy.importRange(
        KeyRange.ALL,
        new KeyValuePartitions(data).exportRange(KeyRange.ALL, Wire.ANY).data().array());
    for (Move slice : status().sealed()) {
      copy.importRange(slice.range(), dataOf(slice));
    }
    return LongStream.range(0, all.size())
        .mapToObj(rank -> new String(all.entryAt(rank).key(), UTF_8))
        .toList();
  }

  void setQuota(long bytes) {
    QuotaClient quota = store().quota();
    assertThat(
            quota.set(
                quota.usage().orElseThrow().serial(),
                OptionalLong.of(bytes),
                statement -> statement))
        .isTrue();
  }

  /** Returns null if the service does not attest this. */
  String attest(Operation operation, Move slice, int... signers) {
    Attesting.Statement stated = shard.attest(operation.with(slice::writeTo), CONTEXTS.unordered());
    return stated == null ? null : sign(stated, signers);
  }

  String sign(Attesting.Statement stated, int... signers) {
    String text = generation() + stated.topic() + "\n" + String.join("\n", stated.lines()) + "\n";
    List<SignedNote.Signature> lines = new ArrayList<>();
    for (int id : signers) {
      ReplicaCredentials own = keys.replicas().get(id);
      lines.add(
          NoteKey.ofReplica(cluster.domains().now(), id, own.signingPublicKey())
              .line(new ReplicaSigner(own).sign(text.getBytes(UTF_8)).array()));
    }
    return new SignedNote(text, lines).toString();
  }

  Move nextPlan(DirectGroup target, KeyRange range) {
    return new Move(
        name, target.name, 1 + Math.max(status().lastEpoch(), target.status().lastEpoch()), range);
  }

  void expect(Move plan, long bytes) {
    call(
        Operation.EXPECT,
        out -> {
          plan.writeTo(out);
          out.i64(bytes);
        });
  }

  Move plan(DirectGroup target, KeyRange range) {
    Move plan = nextPlan(target, range);
    target.expect(plan, shard.inner() instanceof Partitionable own ? own.bytesIn(range) : 0);
    call(Operation.PLAN, plan::writeTo);
    return plan;
  }

  /** Returns null if no slice is left. */
  Parcel seal(Move plan) {
    Move slice = call(Operation.SEAL, plan::writeTo, in -> in.flag() ? Move.read(in) : null);
    return slice == null ? null : fetch(slice);
  }

  private byte[] dataOf(Move slice) {
    return call(Operation.FETCH, slice::writeTo, in -> in.flag() ? in.bytes(Wire.ANY) : null);
  }

  Parcel fetch(Move slice) {
    return new Parcel(slice, dataOf(slice), attest(Operation.ATTEST_SEALED, slice, 0, 1));
  }

  /** Returns whether the group is above its quota. */
  boolean adopt(Parcel parcel) {
    return callAs(
        STRANGER,
        Operation.ADOPT.with(out -> {
          parcel.slice.writeTo(out);
          out.bytes(parcel.data).text(parcel.note);
        }),
        ByteReader::flag);
  }

  void drop(Move slice, String note) {
    callAs(
        STRANGER,
        Operation.DROP.with(out -> {
          slice.writeTo(out);
          out.text(note);
        }),
        in -> true);
  }

  void deliver(Parcel parcel, DirectGroup target) {
    target.adopt(parcel);
    drop(parcel.slice, target.attest(Operation.ATTEST_ADOPTED, parcel.slice, 2, 3));
  }

  /** Does what a resumed mover does. */
  void finish(Move plan, DirectGroup target) {
    target.expect(plan, 0);
    status().sealed().forEach(slice -> deliver(fetch(slice), target));
    for (Parcel parcel = seal(plan); parcel != null; parcel = seal(plan)) {
      deliver(parcel, target);
    }
    target.call(Operation.RELEASE, plan::writeTo);
  }

  void move(DirectGroup target, KeyRange range) {
    finish(plan(target, range), target);
  }

  static byte[] written(Snapshot snapshot) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    try (snapshot) {
      snapshot.writeTo(out);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return out.toByteArray();
  }

  byte[] snapshot() {
    return written(shard.snapshot());
  }

  /** Installs a snapshot in the present object, as a state transfer does. */
  void install(byte[] snapshot) {
    try {
      shard.restore(new ByteArrayInputStream(snapshot));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    assertThat(snapshot()).isEqualTo(snapshot);
  }

  void restart() {
    byte[] snapshot = snapshot();
    create();
    install(snapshot);
  }

  /** Goes back to a backup, in a new generation. */
  void restore(byte[] backup) {
    CLOCK.advance(Duration.ofSeconds(1));
    cluster = cluster.restoredAfter(1);
    install(backup);
  }

  List<ServiceCondition> conditions() {
    return shard.conditions(new ServiceHealth.Group(List.of(0), List.of(0), generation()));
  }
}
