package dev.lockstep.apps.shards;

import dev.lockstep.api.InvocationException;
import dev.lockstep.api.InvocationTimeoutException;
import dev.lockstep.client.ServiceProxy;
import dev.lockstep.config.ClusterConfig;
import dev.lockstep.config.Trust;
import dev.lockstep.crypto.NoteKey;
import dev.lockstep.crypto.SignedNote;
import dev.lockstep.protocol.view.View;
import dev.lockstep.services.command.ByteReader;
import dev.lockstep.services.command.ByteWriter;
import dev.lockstep.services.command.RefusedException;
import dev.lockstep.services.command.Remote;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/** A connection to one group of a store. Safe for any number of threads. */
@NullMarked
public final class Group {
  /** The parameter that marks a group whose replicas run a {@link Shard}. Its value is 1. */
  public static final String PARAMETER = "lockstep.shards";

  private static final long NUDGE_AFTER_MILLIS = 500;
  private static final long NUDGE_MILLIS = 20;

  private final String name;
  private final ClusterConfig cluster;
  private final ServiceProxy proxy;

  /**
   * Names a proxy. {@link Groups#close} closes it.
   *
   * @throws IllegalArgumentException as {@link #checkName} does
   */
  public Group(String name, ClusterConfig cluster, ServiceProxy proxy) {
    checkName(name);
    this.name = name;
    this.cluster = cluster;
    this.proxy = proxy;
  }

  /** Throws {@link IllegalArgumentException} with one sentence if a group cannot have this name. */
  public static void checkName(String name) {
    if (!Wire.isName(name)) {
      throw new IllegalArgumentException(
          "a group's name must be 1 to 40 letters, digits, '.', '-' and '_', and start with a letter or digit");
    }
  }

  /** Its name in the store. */
  public String name() {
    return name;
  }

  ClusterConfig cluster() {
    return cluster;
  }

  ServiceProxy proxy() {
    return proxy;
  }

  /** Changes with each restore from a backup. */
  String generation() {
    return NoteKey.prefix(cluster.domains().now());
  }

  /** The generation before any restore. */
  String firstGeneration() {
    return NoteKey.prefix(cluster.domains().founding());
  }

  /** The views that the proxy has seen. Any completed call has brought it to the current one. */
  Trust trust() {
    return proxy.trust();
  }

  <T> CompletableFuture<T> callAsync(
      Operation operation, Consumer<ByteWriter> fields, Remote.Results<T> results) {
    byte[] command = operation.with(fields);
    return (operation.access() == Operation.Access.READ
            ? proxy.invokeUnorderedAsync(command)
            : proxy.invokeOrderedAsync(command))
        .thenApply(reply -> Wire.results(name, reply, results));
  }

  <T> T call(Operation operation, Consumer<ByteWriter> fields, Remote.Results<T> results) {
    return await(callAsync(operation, fields, results));
  }

  void call(Operation operation, Consumer<ByteWriter> fields) {
    call(operation, fields, in -> true);
  }

  CompletableFuture<GroupStatus> statusAsync() {
    return callAsync(Operation.STATUS, out -> {}, GroupStatus::read);
  }

  /** The status of a group that {@link #check} accepts. */
  GroupStatus status() {
    return check(await(statusAsync()));
  }

  boolean isRestored(GroupStatus status) {
    return status.identity().hasJoined() && !status.identity().generation().equals(generation());
  }

  void checkName(GroupStatus status) {
    if (!status.identity().hasJoined()) {
      throw new ShardException(
          "group " + name + " belongs to no store; run 'lockstep shards init'");
    } else if (!status.name().equals(name)) {
      throw new ShardException(
          "the folder given for group " + name + " is that of group " + status.name());
    }
  }

  /** Refuses a group whose map must not be used. */
  GroupStatus check(GroupStatus status) {
    checkName(status);
    if (isRestored(status)) {
      throw new ShardException(
          "group "
              + name
              + " was restored from a backup, so its ranges may be outdated; run 'lockstep shards reconcile'");
    }
    return status;
  }

  /**
   * A replica that caught up across a view change signs only after a window of further instances.
   * An idle group has none, so ordered reads provide them.
   */
  String attest(Operation operation, Consumer<ByteWriter> fields) {
    CompletableFuture<SignedNote> note = proxy.attest(operation.with(fields));
    CompletableFuture<byte[]> nudge = CompletableFuture.completedFuture(new byte[0]);
    for (long wait = NUDGE_AFTER_MILLIS; ; wait = NUDGE_MILLIS) {
      if (await(
          note.thenApply(any -> true).completeOnTimeout(false, wait, TimeUnit.MILLISECONDS))) {
        return await(note).toString();
      }
      nudge = nudge.isDone() ? proxy.invokeOrderedAsync(Operation.STATUS.with(out -> {})) : nudge;
    }
  }

  /** A slice that is sealed for a group that cannot adopt it would stay paused. */
  void requireFit() {
    try {
      Setup.checkRequestBytes(cluster);
      attest(Operation.ATTEST_READY, out -> {});
    } catch (InvocationException | IllegalArgumentException e) {
      throw new ShardException("group " + name + " could not move ranges: " + e.getMessage());
    }
  }

  /** The first n-f well-formed answers of the members to a direct query. */
  <T> CompletableFuture<List<T>> askMembers(byte[] query, Remote.Results<T> results) {
    View view = proxy.view();
    List<CompletableFuture<byte[]>> asked =
        view.members().stream().map(member -> proxy.askOne(member.replica(), query)).toList();
    CompletableFuture<List<T>> enough = new CompletableFuture<>();
    Queue<T> answers = new ConcurrentLinkedQueue<>();
    AtomicInteger failed = new AtomicInteger();
    for (CompletableFuture<byte[]> each : asked) {
      each.whenComplete((answer, failure) -> {
        try {
          Wire.require(failure == null, "no answer");
          answers.add(Wire.decode(answer, results));
          if (answers.size() >= view.size() - view.faults()) {
            enough.complete(List.copyOf(answers));
          }
        } catch (RefusedException e) {
          if (failed.incrementAndGet() > view.faults()) {
            enough.completeExceptionally(
                new ShardException("too few replicas of group " + name + " answer"));
          }
        }
      });
    }
    enough.whenComplete((all, failure) -> asked.forEach(each -> each.cancel(false)));
    return enough;
  }

  /** The size of a range: the median of what the replicas say. */
  long bytesIn(KeyRange range) {
    List<Long> sizes = await(askMembers(Operation.BYTES.with(range::writeTo), ByteReader::i64));
    return sizes.stream().sorted().toList().get(sizes.size() / 2);
  }

  /** Waits for a result of this group. A timeout names the group. */
  <T> T await(CompletableFuture<T> result) {
    try {
      return Futures.await(result);
    } catch (InvocationTimeoutException e) {
      throw new InvocationTimeoutException(e.outcome(), "group " + name + ": " + e.getMessage());
    }
  }
}
