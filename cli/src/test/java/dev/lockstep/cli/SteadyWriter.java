package dev.lockstep.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.lockstep.api.InvocationException;
import dev.lockstep.client.ServiceProxy;
import dev.lockstep.config.ClientDirectory;
import dev.lockstep.config.ClientSettings;
import dev.lockstep.services.kv.KeyValueStore;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** A client that keeps writing numbered keys, and remembers which writes were acknowledged. */
final class SteadyWriter implements AutoCloseable {
  private static final long PAUSE_MILLIS = 250;

  private final Path folder;
  private final AtomicInteger next = new AtomicInteger();
  private final Set<Integer> acknowledged = ConcurrentHashMap.newKeySet();
  private ServiceProxy proxy;
  private ScheduledExecutorService background;

  SteadyWriter(Path folder) {
    this.folder = folder;
  }

  /** Reads the client's files, and begins to write. */
  void connect() throws IOException {
    ClientDirectory client = ClientDirectory.open(folder);
    ClientSettings settings = client.settings();
    proxy =
        ServiceProxy.builder(client.cluster(), client.credentials())
            .views(client.views())
            .settings(
                new ClientSettings(
                    settings.timing().withCallTimeout(TimeUnit.SECONDS.toMicros(60)),
                    settings.queuedCalls()))
            .build();
    background = Executors.newSingleThreadScheduledExecutor();
    background.scheduleWithFixedDelay(this::tryToWrite, 0, PAUSE_MILLIS, TimeUnit.MILLISECONDS);
  }

  private void tryToWrite() {
    try {
      write();
    } catch (InvocationException e) {
      return; // not acknowledged, so the key may be there or not
    }
  }

  /** Writes one more key, which must succeed. */
  void write() {
    int number = next.getAndIncrement();
    byte[] text = Integer.toString(number).getBytes(UTF_8);
    new KeyValueStore(proxy).put(text, text);
    acknowledged.add(number);
  }

  /** The number of the next key. */
  int next() {
    return next.get();
  }

  Set<Integer> acknowledged() {
    return Set.copyOf(acknowledged);
  }

  /** A restore has forgotten all other writes. */
  void keepOnly(Set<Integer> kept) {
    acknowledged.clear();
    acknowledged.addAll(kept);
  }

  /** The keys that the group has. */
  Set<Integer> stored() {
    Set<Integer> keys = new TreeSet<>();
    Optional<byte[]> from = Optional.empty();
    do {
      KeyValueStore.Page page = new KeyValueStore(proxy).range(from, Optional.empty(), 1000);
      page.entries().forEach(entry -> keys.add(Integer.valueOf(new String(entry.value(), UTF_8))));
      from = page.next();
    } while (from.isPresent());
    return keys;
  }

  @Override
  public void close() {
    if (proxy != null) {
      background.shutdownNow();
      try {
        background.awaitTermination(60, TimeUnit.SECONDS);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
      proxy.close();
    }
  }
}
