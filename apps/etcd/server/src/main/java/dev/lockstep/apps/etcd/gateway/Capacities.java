package dev.lockstep.apps.etcd.gateway;

import dev.lockstep.apps.etcd.proto.ElectionGrpc;
import dev.lockstep.apps.etcd.proto.LeaseGrpc;
import dev.lockstep.apps.etcd.proto.LockGrpc;
import dev.lockstep.apps.etcd.proto.WatchGrpc;
import dev.lockstep.apps.etcd.store.EtcdError;
import dev.lockstep.capacity.Capacity;
import dev.lockstep.capacity.Entrance;
import dev.lockstep.grpc.Intake;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** The limits that all callers of a gateway share, over gRPC and HTTP. */
@NullMarked
final class Capacities {
  /** A request is held as a message, as a command, and in the proxy's buffers. */
  private static final int COPIES = 3;

  /** With what one login gets of these, its proxy has room left for the gateway's own calls. */
  private static final int MAX_CALLS = 4096;

  private static final int MAX_PLACES = 65_536;
  private static final int BYTES_PER_STREAM = 8 << 10;
  private static final int BYTES_PER_CALL_OR_CONNECTION = 32 << 10;

  /** The methods whose calls may last forever. */
  private static final Set<String> LASTING =
      Set.of(
          WatchGrpc.getWatchMethod().getFullMethodName(),
          LeaseGrpc.getLeaseKeepAliveMethod().getFullMethodName(),
          LockGrpc.getLockMethod().getFullMethodName(),
          ElectionGrpc.getCampaignMethod().getFullMethodName(),
          ElectionGrpc.getObserveMethod().getFullMethodName());

  /** Also holds the events that are being read for watchers. */
  final Capacity requests;

  final Capacity answers;
  final Capacity streams;
  final Capacity stalled;
  final Intake intake;
  private final Capacity calls;

  Capacities(long memoryBytes, int maxMessageBytes) {
    long places = Math.min(MAX_PLACES, memoryBytes / BYTES_PER_CALL_OR_CONNECTION);
    requests = new Capacity("requests", memoryBytes);
    answers = new Capacity("answers", memoryBytes);
    stalled = new Capacity("stalled-streams", memoryBytes);
    streams = new Capacity("streams", Math.min(MAX_PLACES, memoryBytes / BYTES_PER_STREAM));
    calls = new Capacity("calls", Math.min(MAX_CALLS, places));
    intake =
        new Intake(
            new Entrance(places),
            method -> LASTING.contains(method) ? streams : calls,
            requests,
            COPIES,
            maxMessageBytes,
            EtcdError.TOO_MANY_REQUESTS.status(),
            Runnable::run);
  }

  List<Capacity> all() {
    return Stream.concat(
            intake.entrance().capacities().stream(),
            Stream.of(calls, streams, requests, answers, stalled))
        .toList();
  }
}
