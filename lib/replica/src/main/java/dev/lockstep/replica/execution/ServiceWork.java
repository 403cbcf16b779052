package dev.lockstep.replica.execution;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.protocol.message.Endorsement;
import dev.lockstep.protocol.message.Request;
import dev.lockstep.protocol.message.ServiceResult;
import dev.lockstep.protocol.port.ClientPush;
import dev.lockstep.protocol.port.Delivery;
import dev.lockstep.protocol.view.View;
import dev.lockstep.replica.checkpoints.ForeignCheckpoint;
import dev.lockstep.replica.checkpoints.OwnCheckpoint;
import dev.lockstep.replica.clients.DirectQueryServer;
import dev.lockstep.storage.CheckpointReader;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** What a {@link ServiceExecutor} is given, and what it gives back. */
@NullMarked
public final class ServiceWork {
  private ServiceWork() {}

  /** Something to run. */
  public sealed interface Work {}

  /** A delivered batch. */
  public record Batch(Delivery delivery) implements Work {}

  /** A batch that is not decided yet. Its {@link Batch} follows, or a {@link RollBack}. */
  public record RunAhead(Delivery delivery) implements Work {}

  /** This instance and all later ones are to be undone, or were. */
  public record RollBack(long instance) implements Work, Result {}

  /**
   * A read or a direct query.
   *
   * @param claims what the client's connection has proved
   * @param view the one in force, whose access policy applies; null only in a test
   */
  public record Query(
      ClientId client,
      Request request,
      int replier,
      DirectQueryServer.@Nullable Call directOrNull,
      @Nullable Endorsement claims,
      @Nullable View view)
      implements Work {
    /** In a group without an access policy. */
    public Query(ClientId client, Request request, int replier) {
      this(client, request, replier, null, null, null);
    }
  }

  /** The state is to be fixed as it is. */
  public record Fix(OwnCheckpoint taking) implements Work {}

  /** The state of others is to be taken up; it is of this instance and ordered time. */
  public record Install(
      long instance,
      long timeMicros,
      int serviceVersion,
      int rulesVersion,
      Bytes hostPart,
      ForeignCheckpoint from)
      implements Work {}

  /** The state that was installed last has been verified. */
  public record Verified() implements Work {}

  record Restore(CheckpointReader checkpoint, long timeMicros, CompletableFuture<Void> done)
      implements Work {}

  /** The loop began it, and its replies turned out to be long. */
  record Begun(BatchExecution execution) implements Work {}

  record Stop() implements Work {}

  /** What came of it. */
  public sealed interface Result {
    /** The bytes of the results and pushes that it holds. */
    default long bytes() {
      return 0;
    }
  }

  private static long bytesOf(List<ServiceResult> results) {
    long bytes = 0;
    for (ServiceResult result : results) {
      bytes += result.bytes().length();
    }
    return bytes;
  }

  /**
   * A batch is executed.
   *
   * @param skippedPushes see {@link BatchOutbox#skipped}
   * @param repliesMayDiffer from those of correct replicas, because a read has failed
   */
  public record Executed(
      long instance,
      List<ServiceResult> results,
      List<ClientPush> pushes,
      long skippedPushes,
      boolean repliesMayDiffer)
      implements Result {
    Executed(long instance, List<ServiceResult> results, List<ClientPush> pushes) {
      this(instance, results, pushes, 0, false);
    }

    @Override
    public long bytes() {
      long bytes = bytesOf(results);
      for (ClientPush push : pushes) {
        bytes += push.message().payload().length();
      }
      return bytes;
    }
  }

  /** A batch is executed before its decision. */
  public record RanAhead(long instance, List<ServiceResult> results) implements Result {}

  /** The time is the one that the read asked for, or -1. */
  public record Read(
      ClientId client, Request request, int replier, ServiceResult result, long timeMicros)
      implements Result {
    @Override
    public long bytes() {
      return result.bytes().length();
    }
  }

  /** A read that is to be answered BUSY; unless it is dropped, another result for it follows. */
  public record Throttled(Query query, boolean dropped) implements Result {}

  /** A state was taken up, or could not be. */
  public record Installed(long instance, boolean done) implements Result {}

  /** The service has no state. Later results are empty, until another state is installed. */
  public record StateLost() implements Result {}
}
