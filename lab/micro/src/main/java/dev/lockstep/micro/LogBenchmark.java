package dev.lockstep.micro;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.bytes.CodecLimits;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.bytes.Encoder;
import dev.lockstep.protocol.message.Request;
import dev.lockstep.protocol.record.Record;
import dev.lockstep.storage.LogConfig;
import dev.lockstep.storage.LogListener;
import dev.lockstep.storage.LogMode;
import dev.lockstep.storage.ReplicaLog;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;

/** Appends a proposal to a replica's log that does not wait for the disk. */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
public class LogBenchmark {
  private static final int BYTES = 100;

  /** So many records, then the old ones go. */
  private static final int KEPT = 4096;

  private Path folder;
  private ReplicaLog log;
  private List<Request> requests;
  private long ticket;

  /** Makes a log. */
  @Setup
  public void open() throws IOException {
    folder = Files.createTempDirectory("lockstep-micro-");
    Digest cluster = new Encoder().label("micro-benchmark").hash();
    ReplicaLog.create(folder, cluster, 0);
    log =
        ReplicaLog.open(
            folder,
            LogConfig.of(cluster, cluster, 0, LogMode.MEMORY, CodecLimits.DEFAULTS),
            new LogListener() {
              @Override
              public void onDurable(long upTo) {}

              @Override
              public void onFailure(Throwable cause) {
                throw new IllegalStateException(cause);
              }
            });
    log.start();
    List<Long> sessions = LongStream.range(0, Requests.COUNT).boxed().toList();
    requests = Requests.round(sessions, 1, new Bytes(new byte[BYTES]));
  }

  /** For each request of the proposal, of 100 bytes. */
  @Benchmark
  @OperationsPerInvocation(Requests.COUNT)
  public long append() {
    ticket++;
    log.append(ticket, new Record.Wrote(ticket, 0, Requests.batch(ticket, requests), requests));
    if (ticket % KEPT == 0) {
      log.truncateBelow(ticket);
    }
    return log.flush();
  }

  /** Removes it. */
  @TearDown
  public void remove() throws IOException {
    log.close();
    try (Stream<Path> files = Files.walk(folder)) {
      files
          .sorted(Comparator.reverseOrder())
          .forEach(
              file -> {
                try {
                  Files.delete(file);
                } catch (IOException e) {
                  throw new UncheckedIOException(e);
                }
              });
    }
  }
}
