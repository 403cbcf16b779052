package dev.lockstep.fabric.load;

import com.google.protobuf.ByteString;
import dev.lockstep.fabric.config.ConsensusKind;
import dev.lockstep.fabric.msp.SigningIdentity;
import dev.lockstep.load.Latencies;
import io.grpc.ManagedChannel;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NegotiationType;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.HdrHistogram.Histogram;
import org.hyperledger.fabric.protos.common.Envelope;
import org.hyperledger.fabric.protos.common.Status;
import org.hyperledger.fabric.protos.orderer.AtomicBroadcastGrpc;
import org.hyperledger.fabric.protos.orderer.BroadcastResponse;
import org.hyperledger.fabric.protos.orderer.DeliverResponse;

/**
 * Puts an ordering service under load: streams that broadcast signed envelopes, each with so many
 * of them unanswered, and receivers that follow the chain. The first receiver counts, and takes the
 * time from sending an envelope to receiving its block.
 */
public final class Load {
  private static final int MOST_BLOCK_BYTES = 100 << 20;

  private final Settings settings;
  private final List<ManagedChannel> connections = new ArrayList<>();
  private final ConcurrentHashMap<Long, Long> sentNanos = new ConcurrentHashMap<>();
  private final AtomicLong numbers = new AtomicLong();
  private final AtomicLong envelopes = new AtomicLong();
  private final AtomicLong blocks = new AtomicLong();
  private final AtomicReference<String> failure = new AtomicReference<>();
  private final Latencies latencies = new Latencies();

  /** A gateway's transactions that may still begin. SUCCESS need not mean that one is ordered. */
  private final Semaphore transactions = new Semaphore(0);

  private final CountDownLatch receiving = new CountDownLatch(1);
  private volatile boolean measuring;
  private volatile boolean over;

  /**
   * What load.
   *
   * @param frontends where the streams and receivers connect, in turn
   * @param authorityOrNull PEM of the authority of the frontends' certificates; null without TLS
   * @param dataBytes of an envelope; around it are the client's certificate and signature
   * @param window envelopes of a stream that may be unanswered
   * @param gatewayOrNull the channel's type, to submit as a peer's {@link Gateway} does. Streams
   *     times window transactions are then in flight, each until its block arrives. Null for long
   *     streams
   */
  public record Settings(
      List<InetSocketAddress> frontends,
      Path authorityOrNull,
      String channel,
      SigningIdentity client,
      int dataBytes,
      int streams,
      int window,
      int receivers,
      int warmUpSeconds,
      int seconds,
      ConsensusKind gatewayOrNull) {
    /** With long streams. */
    public Settings(
        List<InetSocketAddress> frontends,
        Path authorityOrNull,
        String channel,
        SigningIdentity client,
        int dataBytes,
        int streams,
        int window,
        int receivers,
        int warmUpSeconds,
        int seconds) {
      this(
          frontends,
          authorityOrNull,
          channel,
          client,
          dataBytes,
          streams,
          window,
          receivers,
          warmUpSeconds,
          seconds,
          null);
    }
  }

  /**
   * What came of it.
   *
   * @param envelopesPerSecond that the first receiver got
   * @param p50Millis from sending an envelope to receiving its block
   */
  public record Result(
      double envelopesPerSecond,
      double blocksPerSecond,
      double p50Millis,
      double p95Millis,
      int envelopeBytes) {}

  public Load(Settings settings) {
    this.settings = settings;
  }

  /**
   * Runs it, and waits for the end.
   *
   * @param onMeasure called when the measuring begins, and when it ends
   * @throws IOException with a sentence if the service refuses something
   */
  public Result run(Runnable onMeasure) throws IOException, InterruptedException {
    Envelopes make = new Envelopes(settings.client, settings.channel);
    try {
      for (int i = 0; i < settings.receivers; i++) {
        List<ManagedChannel> frontends = new ArrayList<>();
        int usable = settings.gatewayOrNull == null ? 1 : settings.frontends.size();
        for (int next = 0; next < usable; next++) {
          frontends.add(connect(i + next));
        }
        new Receiver(frontends, make, i == 0).follow(0, 0);
      }
      receiving.await(); // so that it misses no envelope
      List<Thread> senders = new ArrayList<>();
      Gateway gateway = settings.gatewayOrNull == null ? null : gateway();
      for (int i = 0; i < settings.streams; i++) {
        ManagedChannel connection = gateway == null ? connect(i) : null;
        Runnable work =
            gateway == null ? () -> send(connection, make) : () -> submit(gateway, make);
        Thread sender = new Thread(work, "load-" + i);
        senders.add(sender);
        sender.start();
      }
      sleep(settings.warmUpSeconds);
      onMeasure.run();
      long envelopesBefore = envelopes.get();
      long blocksBefore = blocks.get();
      long since = System.nanoTime();
      measuring = true;
      sleep(settings.seconds);
      measuring = false;
      double seconds = (System.nanoTime() - since) / 1e9;
      onMeasure.run();
      double rate = (envelopes.get() - envelopesBefore) / seconds;
      double blockRate = (blocks.get() - blocksBefore) / seconds;
      over = true;
      for (Thread sender : senders) {
        sender.interrupt();
        sender.join();
      }
      if (failure.get() != null) {
        throw new IOException(failure.get());
      }
      Histogram taken = latencies.take();
      return new Result(
          rate,
          blockRate,
          Latencies.millis(taken, 50),
          Latencies.millis(taken, 95),
          make.message(0, settings.dataBytes).getSerializedSize());
    } finally {
      over = true;
      connections.forEach(ManagedChannel::shutdownNow);
    }
  }

  private void sleep(int seconds) throws InterruptedException {
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
    while (System.nanoTime() - end < 0 && failure.get() == null) {
      TimeUnit.MILLISECONDS.sleep(20);
    }
  }

  private ManagedChannel connect(int index) throws IOException {
    InetSocketAddress at = settings.frontends.get(index % settings.frontends.size());
    NettyChannelBuilder builder =
        NettyChannelBuilder.forAddress(at.getHostString(), at.getPort())
            .directExecutor()
            .maxInboundMessageSize(MOST_BLOCK_BYTES);
    ManagedChannel connection =
        (settings.authorityOrNull == null
                ? builder.negotiationType(NegotiationType.PLAINTEXT)
                : builder.sslContext(
                    GrpcSslContexts.forClient()
                        .trustManager(settings.authorityOrNull.toFile())
                        .build()))
            .build();
    connections.add(connection);
    return connection;
  }

  // ---- senders ------------------------------------------------------------------------------

  private void send(ManagedChannel connection, Envelopes make) {
    Semaphore room = new Semaphore(settings.window);
    StreamObserver<Envelope> requests =
        AtomicBroadcastGrpc.newStub(connection)
            .broadcast(
                new StreamObserver<BroadcastResponse>() {
                  @Override
                  public void onNext(BroadcastResponse response) {
                    if (response.getStatus() != Status.SUCCESS) {
                      fail(
                          "an envelope was answered "
                              + response.getStatus()
                              + ": "
                              + response.getInfo());
                    }
                    room.release();
                  }

                  @Override
                  public void onError(Throwable t) {
                    fail("a stream to the frontend ended: " + t.getMessage());
                  }

                  @Override
                  public void onCompleted() {
                    fail("a stream was ended by the frontend");
                  }
                });
    produce(make, room, requests::onNext);
  }

  private Gateway gateway() throws IOException {
    Map<String, ManagedChannel> endpoints = new HashMap<>();
    for (int i = 0; i < settings.frontends.size(); i++) {
      endpoints.put(settings.frontends.get(i).toString(), connect(i));
    }
    return new Gateway(settings.gatewayOrNull, List.copyOf(endpoints.keySet()), endpoints::get);
  }

  private void submit(Gateway gateway, Envelopes make) {
    transactions.release(settings.window);
    produce(
        make,
        transactions,
        envelope ->
            gateway
                .submit(envelope)
                .exceptionally(error -> {
                  Throwable cause = error.getCause() == null ? error : error.getCause();
                  fail("a submission ended in " + cause.getMessage());
                  return null;
                }));
  }

  private void produce(Envelopes make, Semaphore room, Consumer<Envelope> sender) {
    try {
      while (!over) {
        room.acquire();
        long number = numbers.incrementAndGet();
        Envelope envelope = make.message(number, settings.dataBytes);
        sentNanos.put(number, System.nanoTime());
        sender.accept(envelope);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void fail(String reason) {
    if (!over) {
      failure.compareAndSet(null, reason);
    }
    receiving.countDown();
  }

  // ---- receivers ----------------------------------------------------------------------------

  /** Follows the chain. When its frontend is lost, it goes on at the next one, as a peer does. */
  private final class Receiver {
    private final List<ManagedChannel> frontends;
    private final Envelopes make;
    private final boolean counts;
    private volatile long last = -1;

    Receiver(List<ManagedChannel> frontends, Envelopes make, boolean counts) {
      this.frontends = frontends;
      this.make = make;
      this.counts = counts;
    }

    /**
     * Opens a stream to the frontend with this index.
     *
     * @param lost how many frontends in a row have given no block
     */
    void follow(int index, int lost) {
      long before = last;
      StreamObserver<DeliverResponse> responses =
          new StreamObserver<>() {
            private boolean hasEnded;

            @Override
            public void onNext(DeliverResponse response) {
              if (!response.hasBlock()) {
                end("a receiver was answered " + response.getStatus());
              } else {
                last = response.getBlock().getHeader().getNumber();
                if (counts) {
                  count(response.getBlock().getData().getDataList());
                }
              }
            }

            @Override
            public void onError(Throwable t) {
              end("a receiver's stream ended: " + t.getMessage());
            }

            @Override
            public void onCompleted() {
              end("a receiver's stream was ended by the frontend");
            }

            private void end(String reason) {
              if (hasEnded) {
                return;
              }
              hasEnded = true;
              int inARow = last == before ? lost + 1 : 1;
              if (over || inARow >= frontends.size()) {
                fail(reason);
              } else {
                follow((index + 1) % frontends.size(), inARow);
              }
            }
          };
      AtomicBroadcastGrpc.newStub(frontends.get(index))
          .deliver(responses)
          .onNext(before < 0 ? make.newestAndNextBlocks() : make.blocksFrom(before + 1));
    }
  }

  private void count(List<ByteString> data) {
    long now = System.nanoTime();
    blocks.incrementAndGet();
    envelopes.addAndGet(data.size());

    long[] taken =
        data.stream()
            .map(envelope -> sentNanos.remove(Envelopes.number(envelope)))
            .filter(sent -> sent != null)
            .mapToLong(sent -> now - sent)
            .toArray();
    if (settings.gatewayOrNull != null) {
      transactions.release(taken.length);
    }
    receiving.countDown();
    if (measuring) {
      Arrays.stream(taken).forEach(latencies::record);
    }
  }
}
