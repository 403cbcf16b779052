package dev.lockstep.sql.server.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import javax.management.NotificationEmitter;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Each case has a JVM of its own, which exits when its heap is full, as a replica does. */
@Tag("integration")
class MemoryGuardTest {
  /** Like the launcher's, with a small young generation. */
  private static final String LAUNCHER = "-XX:+UseParallelGC -XX:MaxNewSize=8m";

  @TempDir Path folder;

  @ParameterizedTest
  @ValueSource(strings = {LAUNCHER, "-XX:+UseParallelGC", "-XX:+UseG1GC"})
  void statementsThatFillTheHeapTogetherAreEnded(String collector) throws Exception {
    assertThat(run(collector, "crowd")).contains("all were ended");
  }

  @ParameterizedTest
  @ValueSource(strings = {LAUNCHER, "-XX:+UseParallelGC"})
  void theGarbageOfAnEndedStatementDoesNotEndTheNext(String collector) throws Exception {
    assertThat(run(collector, "scan")).contains("the scan finished");
  }

  private String run(String collector, String scenario) throws Exception {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(List.of(collector.split(" ")));
    command.addAll(List.of("-Xms128m", "-Xmx128m", "-XX:+ExitOnOutOfMemoryError"));
    command.addAll(List.of("-cp", System.getProperty("java.class.path")));
    command.addAll(List.of(Statements.class.getName(), scenario));
    Path output = folder.resolve("output");
    Process process =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    try {
      assertThat(process.waitFor(120, TimeUnit.SECONDS)).isTrue();
      return Files.readString(output);
    } finally {
      process.destroyForcibly();
    }
  }

  static final class Statements {
    private static final MemoryGuard GUARD = new MemoryGuard();
    private static final List<GarbageCollectorMXBean> COLLECTORS =
        ManagementFactory.getGarbageCollectorMXBeans();
    private static final AtomicLong HANDLED = new AtomicLong();
    private static final int CROWD = 12;
    private static final int ROW_BYTES = 64 << 10;

    public static void main(String[] arguments) throws InterruptedException {
      for (GarbageCollectorMXBean collector : COLLECTORS) {
        // Listeners run in the order in which they were added, so this one follows the guard.
        ((NotificationEmitter) collector)
            .addNotificationListener((event, any) -> HANDLED.incrementAndGet(), null, null);
      }
      HANDLED.set(collections());
      if (arguments[0].equals("crowd")) {
        List<Thread> threads = new ArrayList<>();
        for (int i = 0; i < CROWD; i++) {
          threads.add(new Thread(() -> finishes(Integer.MAX_VALUE, true)));
        }
        threads.forEach(Thread::start);
        for (Thread thread : threads) {
          thread.join();
        }
        System.out.println("all were ended");
      } else {
        finishes(Integer.MAX_VALUE, true);
        System.out.println(finishes(2000, false) ? "the scan finished" : "the scan was ended");
      }
    }

    private static boolean finishes(int rows, boolean keepsRows) {
      AtomicBoolean ended = new AtomicBoolean();
      List<byte[]> kept = new ArrayList<>();
      GUARD.begin(() -> ended.set(true));
      for (int i = 0; i < rows && !ended.get(); i++) {
        if (!keepsRows) {
          kept.clear();
        }
        kept.add(nextRow());
      }
      GUARD.end();
      return !ended.get();
    }

    private static long collections() {
      return COLLECTORS.stream().mapToLong(GarbageCollectorMXBean::getCollectionCount).sum();
    }

    /** Waits for the guard, because a busy machine can delay it until this small heap is full. */
    private static synchronized byte[] nextRow() {
      do {
        LockSupport.parkNanos(400_000);
      } while (HANDLED.get() < collections());
      return new byte[ROW_BYTES];
    }
  }
}
