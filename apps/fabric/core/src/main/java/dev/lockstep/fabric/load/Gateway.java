package dev.lockstep.fabric.load;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.lockstep.fabric.config.ConsensusKind;
import dev.lockstep.fabric.consortium.NodeSet;
import dev.lockstep.fabric.deliver.Wire;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import org.hyperledger.fabric.protos.common.Envelope;
import org.hyperledger.fabric.protos.common.Status;
import org.hyperledger.fabric.protos.orderer.BroadcastResponse;
import org.jspecify.annotations.NullMarked;

/**
 * Submits transactions by the rules of the gateway in a peer of Fabric v3.1.4. Each attempt has a
 * stream of its own.
 *
 * <ul>
 *   <li>On a BFT channel it asks all endpoints, and needs SUCCESS from a quorum of the endpoints.
 *   <li>On an etcdraft channel it asks one after the other, in random order. A status of 400 to 499
 *       is final.
 *   <li>It keeps one connection to each endpoint. After losing one it dials with gRPC's back-off,
 *       from 1 s up to 120 s, and attempts fail immediately in between.
 * </ul>
 *
 * <p>Thread-safe.
 */
@NullMarked
public final class Gateway implements AutoCloseable {
  private static final int ATTEMPT_SECONDS = 30;
  private static final int CLIENT_ERRORS = 4;

  /** SmartBFT's answer if its leader was faster than the gateway. It counts as SUCCESS. */
  private static final String KNOWN = "failed to submit request: request already exists";

  /** Made once, because a stack trace for each stream would show in measurements. */
  private static final Throwable ANSWERED = new CancellationException("it has its answer");

  private final ConsensusKind kind;
  private final Function<String, ManagedChannel> dial;
  private final Map<String, ManagedChannel> connections = new HashMap<>();
  private volatile List<ManagedChannel> endpoints = List.of();

  /**
   * Connects to the endpoints of a channel's configuration.
   *
   * @param dial makes the connection to an endpoint
   */
  public Gateway(
      ConsensusKind kind, List<String> endpoints, Function<String, ManagedChannel> dial) {
    this.kind = kind;
    this.dial = dial;
    setEndpoints(endpoints);
  }

  /** How many of a BFT channel's endpoints must answer SUCCESS. */
  public static int quorum(int endpoints) {
    return NodeSet.quorum(endpoints, (endpoints - 1) / 3);
  }

  /** The peer has a new configuration. Endpoints that stay keep their connections and back-off. */
  public synchronized void setEndpoints(List<String> addresses) {
    endpoints = addresses.stream().map(each -> connections.computeIfAbsent(each, dial)).toList();
    for (String address : List.copyOf(connections.keySet())) {
      if (!addresses.contains(address)) {
        Objects.requireNonNull(connections.remove(address)).shutdownNow();
      }
    }
  }

  /**
   * Submits a transaction.
   *
   * @return fails with an {@link IOException} if the gateway would report an error, although the
   *     transaction may be ordered
   */
  public CompletableFuture<Void> submit(Envelope envelope) {
    List<ManagedChannel> all = new ArrayList<>(endpoints);
    byte[] bytes = envelope.toByteArray();
    if (kind == ConsensusKind.BFT && !all.isEmpty()) {
      return askAll(all, bytes);
    }
    Collections.shuffle(all);
    return askInTurn(all, bytes, "there is no endpoint");
  }

  private static CompletableFuture<Void> askAll(List<ManagedChannel> all, byte[] envelope) {
    CompletableFuture<Void> result = new CompletableFuture<>();
    int quorum = quorum(all.size());
    AtomicInteger successes = new AtomicInteger();
    AtomicInteger failures = new AtomicInteger();
    for (ManagedChannel endpoint : all) {
      ask(
          endpoint,
          envelope,
          answer -> {
            if (answer.getStatus() == Status.SUCCESS
                || (answer.getStatus() == Status.SERVICE_UNAVAILABLE
                    && answer.getInfo().equals(KNOWN))) {
              if (successes.incrementAndGet() == quorum) {
                result.complete(null);
              }
            } else if (failures.incrementAndGet() > all.size() - quorum) {
              result.completeExceptionally(
                  new IOException(
                      "UNAVAILABLE: fewer than %d of %d endpoints accepted it: %s"
                          .formatted(quorum, all.size(), describe(answer))));
            }
          });
    }
    return result;
  }

  private static CompletableFuture<Void> askInTurn(
      List<ManagedChannel> left, byte[] envelope, String lastFailure) {
    if (left.isEmpty()) {
      return CompletableFuture.failedFuture(new IOException("UNAVAILABLE: " + lastFailure));
    }
    CompletableFuture<BroadcastResponse> first = new CompletableFuture<>();
    ask(left.get(0), envelope, first::complete);
    return first.thenCompose(answer -> {
      if (answer.getStatus() == Status.SUCCESS) {
        return CompletableFuture.completedFuture(null);
      }
      return answer.getStatusValue() / 100 == CLIENT_ERRORS
          ? CompletableFuture.failedFuture(new IOException("ABORTED: " + describe(answer)))
          : askInTurn(left.subList(1, left.size()), envelope, describe(answer));
    });
  }

  private static String describe(BroadcastResponse answer) {
    return (answer.getStatus() == Status.UNKNOWN ? "" : answer.getStatus() + " ")
        + answer.getInfo();
  }

  /** Gives one answer; with the status UNKNOWN if the stream failed. */
  private static void ask(
      ManagedChannel endpoint, byte[] envelope, Consumer<BroadcastResponse> answers) {
    ClientCall<byte[], byte[]> call =
        endpoint.newCall(
            Wire.BROADCAST,
            CallOptions.DEFAULT.withDeadlineAfter(ATTEMPT_SECONDS, TimeUnit.SECONDS));
    CompletableFuture<byte[]> reply = new CompletableFuture<>();
    call.start(
        new ClientCall.Listener<>() {
          @Override
          public void onMessage(byte[] message) {
            reply.complete(message);
          }

          @Override
          public void onClose(io.grpc.Status status, Metadata trailers) {
            reply.completeExceptionally(new IOException(status.getCode().toString()));
          }
        },
        new Metadata());
    call.request(1);
    call.sendMessage(envelope);
    // Only now, because a call must not be used by two threads at a time.
    reply.whenComplete((message, failure) -> {
      call.cancel(null, ANSWERED);
      answers.accept(failure == null ? parse(message) : failed(failure));
    });
  }

  private static BroadcastResponse parse(byte[] message) {
    try {
      return BroadcastResponse.parseFrom(message);
    } catch (InvalidProtocolBufferException e) {
      return failed(e);
    }
  }

  private static BroadcastResponse failed(Throwable cause) {
    return BroadcastResponse.newBuilder()
        .setInfo("the stream ended with " + cause.getMessage())
        .build();
  }

  @Override
  public void close() {
    setEndpoints(List.of());
  }
}
