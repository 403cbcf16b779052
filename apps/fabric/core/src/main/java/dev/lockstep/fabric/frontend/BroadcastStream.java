package dev.lockstep.fabric.frontend;

import com.google.protobuf.ByteString;
import dev.lockstep.capacity.Capacity;
import dev.lockstep.fabric.block.EnvelopeForm;
import dev.lockstep.fabric.node.Commands.Verdict;
import dev.lockstep.grpc.Arrival;
import io.grpc.Context;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.ArrayDeque;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.hyperledger.fabric.protos.orderer.BroadcastResponse;

/**
 * One Broadcast stream. Envelopes are answered in their order, each when the group has ordered or
 * refused it; the first answer that is not SUCCESS ends the stream. A client may have so many
 * envelopes and bytes under way, and is not read beyond that.
 */
final class BroadcastStream implements StreamObserver<byte[]> {
  private static final int MOST_ENVELOPES = 1_000;
  private static final long MOST_BYTES = 16L << 20;

  /** Roughly the objects around an envelope, so that tiny ones count too. */
  private static final int OVERHEAD_BYTES = 1024;

  private static final Verdict BUSY =
      new Verdict(
          org.hyperledger.fabric.protos.common.Status.SERVICE_UNAVAILABLE,
          "this client's share of the frontend is in use; try again later",
          -1);

  private final ServerCallStreamObserver<byte[]> call;
  private final Function<ByteString, CompletableFuture<Verdict>> order;
  private final Capacity memory;
  private final Arrival arrival = Arrival.of(Context.current());

  // Guarded by this.
  private final ArrayDeque<Waiting> waiting = new ArrayDeque<>();
  private long bytes;
  private boolean asked;
  private boolean clientDone;
  private boolean over;

  private record Waiting(CompletableFuture<Verdict> verdict, long bytes) {}

  /**
   * @param order checks an envelope and has it ordered
   * @param memory counts what all streams have under way
   */
  BroadcastStream(
      ServerCallStreamObserver<byte[]> call,
      Function<ByteString, CompletableFuture<Verdict>> order,
      Capacity memory) {
    this.call = call;
    this.order = order;
    this.memory = memory;
  }

  void begin() {
    arrival.onRefusal(this::onRefused);
    call.disableAutoRequest();
    call.setOnCancelHandler(this::onCancelled);
    call.setOnReadyHandler(this::answer);
    synchronized (this) {
      ask();
    }
  }

  /** Reads one more envelope, if there is room for it and the client reads its answers. */
  private void ask() {
    if (over || asked || clientDone || !call.isReady()) {
      return;
    }
    // Well within its share, so that a client with a few streams is slowed and not refused.
    boolean room =
        waiting.size() < MOST_ENVELOPES && bytes < Math.min(MOST_BYTES, memory.limit() / 8);
    if (room || waiting.isEmpty()) {
      asked = true;
      call.request(1);
    }
  }

  @Override
  public void onNext(byte[] message) {
    synchronized (this) {
      asked = false;
      if (over) {
        return;
      }
    }
    ByteString envelope = EnvelopeForm.canonicalOrNull(ByteString.copyFrom(message));
    if (envelope == null) {
      synchronized (this) {
        finish();
      }
      call.onError(
          Status.INTERNAL.withDescription("the message is no envelope").asRuntimeException());
      return;
    }
    CompletableFuture<Verdict> verdict = order.apply(envelope);
    // The intake has made room for it. It may outlive the stream in the queues.
    Capacity.Claim claim = memory.claim(arrival.identity());
    claim.force(OVERHEAD_BYTES + message.length);
    verdict.whenComplete((answer, failure) -> claim.close());
    synchronized (this) {
      if (over) {
        return;
      }
      waiting.add(new Waiting(verdict, message.length));
      bytes += message.length;
    }
    verdict.thenRun(this::answer);
    synchronized (this) {
      ask();
    }
  }

  /** The envelopes before the refused one still get their answers. */
  private synchronized void onRefused() {
    waiting.add(new Waiting(CompletableFuture.completedFuture(BUSY), 0));
    answer();
  }

  /** Sends the answers that are there, in order. */
  private synchronized void answer() {
    while (!over && !waiting.isEmpty() && waiting.peek().verdict.isDone()) {
      Waiting first = waiting.remove();
      bytes -= first.bytes;
      Verdict verdict = first.verdict.join();
      call.onNext(
          BroadcastResponse.newBuilder()
              .setStatus(verdict.status())
              .setInfo(verdict.info())
              .build()
              .toByteArray());
      if (verdict.status() != org.hyperledger.fabric.protos.common.Status.SUCCESS) {
        finish();
        call.onCompleted();
        return;
      }
    }
    completeIfDone();
    ask();
  }

  private void completeIfDone() {
    if (!over && clientDone && waiting.isEmpty()) {
      finish();
      call.onCompleted();
    }
  }

  private void finish() {
    over = true;
    waiting.clear();
  }

  private synchronized void onCancelled() {
    finish();
  }

  @Override
  public void onError(Throwable t) {
    onCancelled();
  }

  @Override
  public synchronized void onCompleted() {
    clientDone = true;
    completeIfDone();
  }
}
