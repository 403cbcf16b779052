package dev.lockstep.apps.gateway.console;

import dev.lockstep.launch.GroupSurveyor;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Watches a group on a thread of its own, and keeps what the page shows. */
@NullMarked
public final class Monitor implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Monitor.class);
  private static final long PERIOD_MILLIS = 500;
  private static final int ROUNDS_PER_ROSTER = 4;

  /** The age is that of the picture. It grows if rounds fail. */
  record Snapshot(
      long ageMillis,
      Picture group,
      List<Warning> warnings,
      List<Timeline.Event> events,
      List<Series.Sample> samples) {}

  private final Path folder;
  private final Map<Integer, InetSocketAddress> admins;
  private final Map<Integer, String> sites;
  private final @Nullable GroupSurveyor surveyor;
  private final Poller poller;
  private final Lasting lasting = new Lasting();
  private final Accusations accusations = new Accusations();
  private final ScheduledExecutorService thread =
      Executors.newSingleThreadScheduledExecutor(
          new DefaultThreadFactory("lockstep-console", true));
  private Roster roster;
  private long rounds;

  // Guarded by this.
  private final Timeline timeline = new Timeline();
  private final Series series = new Series();
  private Picture picture;
  private long paintedAt;
  private List<Warning> warnings = List.of();

  /**
   * Begins to watch the replicas in a cluster folder.
   *
   * @param surveyor asks all replicas as a client; null if the folder has none. The caller closes
   *     it
   * @param admins the admin endpoints of further replicas
   * @param sites names to show in place of hosts
   * @throws IOException with one sentence if there is no replica to ask
   */
  public Monitor(
      Path folder,
      @Nullable GroupSurveyor surveyor,
      Map<Integer, InetSocketAddress> admins,
      Map<Integer, String> sites)
      throws IOException {
    this.folder = folder;
    this.surveyor = surveyor;
    poller = new Poller(surveyor);
    this.admins = Map.copyOf(admins);
    this.sites = Map.copyOf(sites);
    roster = Roster.read(folder, admins, sites);
    if (surveyor == null && roster.admins().isEmpty()) {
      throw new IOException(
          folder
              + " has no client and no replica's folder; name the admin endpoints with --admin ID=HOST:PORT");
    }
    picture = new Painter(roster, Map.of(), Set.of(), lasting).picture();
    // The first request of a JVM may take longer than a round.
    poller.poll(current());
    look();
    thread.scheduleWithFixedDelay(this::round, PERIOD_MILLIS, PERIOD_MILLIS, TimeUnit.MILLISECONDS);
  }

  private void round() {
    try {
      look();
      if (++rounds % ROUNDS_PER_ROSTER == 0) {
        roster = Roster.read(folder, admins, sites);
      }
    } catch (IOException | RuntimeException e) {
      // A command may be writing the folder; the last roster serves until the next round.
      LOG.debug("a round of the console failed", e);
    }
  }

  private Roster current() {
    return surveyor == null ? roster : roster.inView(surveyor.view());
  }

  private void look() {
    Roster group = current();
    Map<Integer, Report> reports = poller.poll(group);
    Map<Integer, SortedMap<Integer, String>> accused =
        accusations.update(group.sites().keySet(), reports);
    lasting.begin(System.nanoTime());
    Picture now =
        new Painter(group, reports, accusations.convicted(group.view()), lasting).picture();
    synchronized (this) {
      picture = now;
      paintedAt = System.nanoTime();
      warnings = Warning.of(now, reports, accused, lasting);
      timeline.update(now, reports);
      series.update(now, reports);
    }
  }

  /** Adds a sentence to the timeline. */
  public synchronized void note(String text) {
    timeline.add("note", text);
  }

  synchronized Snapshot snapshot(long samplesAfter) {
    return new Snapshot(
        TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - paintedAt),
        picture,
        warnings,
        timeline.events(),
        series.after(samplesAfter));
  }

  @Override
  public void close() {
    thread.shutdownNow();
    poller.close();
  }
}
