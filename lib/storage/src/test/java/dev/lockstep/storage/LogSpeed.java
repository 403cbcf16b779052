package dev.lockstep.storage;

import dev.lockstep.protocol.record.Record;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;

/** Prints how fast the log is on this machine; checks nothing. */
final class LogSpeed {
  private static final int BYTES = 1024;
  private static final int OPEN = 256;
  private static final long NANOS = TimeUnit.SECONDS.toNanos(Integer.getInteger("seconds", 3));

  public static void main(String[] args) throws Exception {
    Path folder = Path.of(args[0]);
    for (LogMode mode : LogMode.values()) {
      throughput(folder.resolve("throughput-" + mode), mode);
      latencyOfASingleAppend(folder.resolve("latency-" + mode), mode);
    }
    promiseUnderLoad(folder.resolve("promise"));
  }

  /** Records of 1 KB, at most {@link #OPEN} of them unconfirmed. */
  private static void throughput(Path directory, LogMode mode) throws Exception {
    ReplicaLog.create(directory, LogFixture.CLUSTER, 2);
    TestListener listener = new TestListener();
    Record[] records = new Record[1024];
    for (int i = 0; i < records.length; i++) {
      records[i] = LogFixture.wrote(i + 1, BYTES);
    }
    try (ReplicaLog log = ReplicaLog.open(directory, LogFixture.DURABLE.withMode(mode), listener)) {
      log.start();
      long ticket = 0;
      long begin = System.nanoTime();
      while (System.nanoTime() - begin < NANOS) {
        for (int i = 0; i < 16; i++) {
          log.append(++ticket, records[(int) (ticket % records.length)]);
        }
        if (log.flush() < ticket - OPEN) {
          listener.awaitDurable(ticket - OPEN);
        }
      }
      if (log.flush() < ticket) {
        listener.awaitDurable(ticket);
      }
      double seconds = (System.nanoTime() - begin) / 1e9;
      System.out.printf(
          "%s: %.0f records/s, %.1f MB/s of operations, %d confirmations%n",
          mode, ticket / seconds, ticket * (double) BYTES / seconds / 1e6, listener.calls());
    }
  }

  private static void latencyOfASingleAppend(Path directory, LogMode mode) throws Exception {
    ReplicaLog.create(directory, LogFixture.CLUSTER, 2);
    TestListener listener = new TestListener();
    long[] nanos = new long[500];
    try (ReplicaLog log = ReplicaLog.open(directory, LogFixture.DURABLE.withMode(mode), listener)) {
      log.start();
      for (int i = 0; i < nanos.length; i++) {
        Record record = LogFixture.wrote(i + 1, BYTES);
        long begin = System.nanoTime();
        log.append(i + 1, record);
        if (log.flush() <= i) {
          listener.awaitDurable(i + 1);
        }
        nanos[i] = System.nanoTime() - begin;
      }
    }
    Arrays.sort(nanos);
    System.out.printf(
        "%s: single append p50 %d us, p99 %d us%n",
        mode, nanos[nanos.length / 2] / 1000, nanos[nanos.length * 99 / 100] / 1000);
  }

  /** How long a promise takes when much was written before it and nothing waits for the disk. */
  private static void promiseUnderLoad(Path directory) throws Exception {
    ReplicaLog.create(directory, LogFixture.CLUSTER, 2);
    TestListener listener = new TestListener();
    try (ReplicaLog log = ReplicaLog.open(directory, LogFixture.MEMORY, listener)) {
      log.start();
      long ticket = 0;
      for (int round = 0; round < Integer.getInteger("rounds", 5); round++) {
        for (int i = 0; i < 100; i++) {
          log.append(++ticket, LogFixture.wrote(ticket, 1 << 20));
          log.flush();
        }
        long begin = System.nanoTime();
        log.append(++ticket, new Record.Promised(ticket));
        if (log.flush() < ticket) {
          listener.awaitDurable(ticket);
        }
        System.out.printf("promise after 100 MB: %d ms%n", (System.nanoTime() - begin) / 1_000_000);
      }
    }
  }
}
