package dev.lockstep.apps.gateway.console;

import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Watches a group on a thread of its own, and keeps what the page shows. */
@NullMarked
public final class Monitor implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Monitor.class);
  private static final long PERIOD_MILLIS = 500;
  private static final int ROUNDS_PER_ROSTER = 4;

  record Snapshot(
      Picture group,
      List<Warning> warnings,
      List<Timeline.Event> events,
      List<Series.Sample> samples) {}

  private final Path folder;
  private final Map<Integer, InetSocketAddress> admins;
  private final Map<Integer, String> sites;
  private final AdminPoller poller = new AdminPoller();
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
  private List<Warning> warnings = List.of();

  /**
   * Begins to watch the replicas in a cluster folder.
   *
   * @param admins the admin endpoints of further replicas
   * @param sites names to show in place of hosts
   * @throws IOException with one sentence if there is no replica to ask
   */
  public Monitor(Path folder, Map<Integer, InetSocketAddress> admins, Map<Integer, String> sites)
      throws IOException {
    this.folder = folder;
    this.admins = Map.copyOf(admins);
    this.sites = Map.copyOf(sites);
    roster = Roster.read(folder, admins, sites);
    if (roster.admins().isEmpty()) {
      throw new IOException(
          folder + " has no replica's folder; name the admin endpoints with --admin ID=HOST:PORT");
    }
    picture = new Assessment(roster, Map.of(), Map.of()).picture();
    // The first request of a JVM may take longer than a round.
    poller.poll(roster);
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

  private void look() {
    Map<Integer, Report> reports = poller.poll(roster);
    Map<Integer, SortedMap<Integer, String>> accused =
        accusations.update(roster.sites().keySet(), reports);
    Picture now = new Assessment(roster, reports, accused).picture();
    reports
        .keySet()
        .removeIf(id -> now.replicas().stream().noneMatch(replica -> replica.id() == id));
    synchronized (this) {
      picture = now;
      warnings = Warning.of(now, reports, accused);
      timeline.update(now, reports);
      series.update(now, reports);
    }
  }

  /** Adds a sentence to the timeline. */
  public synchronized void note(String text) {
    timeline.add("note", text);
  }

  synchronized Snapshot snapshot(long samplesAfter) {
    return new Snapshot(picture, warnings, timeline.events(), series.after(samplesAfter));
  }

  @Override
  public void close() {
    thread.shutdownNow();
    poller.close();
  }
}
