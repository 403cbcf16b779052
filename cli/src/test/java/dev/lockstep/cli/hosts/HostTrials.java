package dev.lockstep.cli.hosts;

import dev.lockstep.services.map.BftMapList;
import dev.lockstep.testkit.workload.MapWorkload;
import dev.lockstep.testsupport.Await;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.assertj.core.api.SoftAssertions;

/** The first process in the namespaces: runs one plan against one system, and prints the times. */
final class HostTrials {
  private static final long RESUMES_WITHIN_MILLIS = 3_000;
  private static final long HOLD_MILLIS = 8_000;
  private static final long PAUSE_MILLIS = 150;

  private final HostedGroup group;
  private final SoftAssertions checks = new SoftAssertions();

  /** Empty for etcd, and beside an earlier release. */
  private final Optional<HealthAudit> audit;

  private HostTrials(HostedGroup group, boolean isMixed) {
    this.group = group;
    audit =
        group instanceof HostedLockstep own && !isMixed
            ? Optional.of(new HealthAudit(own, checks))
            : Optional.empty();
  }

  /** Takes the folder, the system, the plan, the seed and perhaps a released jar. */
  public static void main(String[] args) throws Exception {
    Thread.currentThread()
        .setUncaughtExceptionHandler((thread, e) -> {
          e.printStackTrace();
          System.exit(1);
        });
    Hosts hosts = new Hosts(Path.of(args[0]), args[1].equals("byzantine") ? 4 : 3);
    Optional<String> jar = Stream.of(args).skip(4).findFirst();
    HostedGroup group =
        args[1].equals("etcd") ? new HostedEtcd(hosts) : new HostedLockstep(hosts, jar);
    HostTrials trials = new HostTrials(group, jar.isPresent());
    Random random = new Random(Long.parseLong(args[3]));
    group.startAll();
    if (group instanceof HostedLockstep own && !args[2].equals("extremes")) {
      MapWorkload load =
          MapWorkload.withRepeatingValues("load", List.of(own.slowClient(), own.slowClient()))
              .start();
      trials.run(args[2], random);
      load.stop();
      trials.checks.assertThat(load.verdict(own.client())).isEmpty();
      System.out.println(load.completions().count() + " calls were checked for linearizability");
    } else {
      trials.run(args[2], random);
    }
    if (!Boolean.getBoolean("hosts.unjudged")) {
      trials.checks.assertAll();
    }
    System.exit(0);
  }

  private void run(String plan, Random random) throws Exception {
    if (plan.equals("extremes")) {
      extremes(audit.orElseThrow());
      return;
    }
    group.startWriting();
    switch (plan) {
      case "singles" -> singles();
      case "pairs" -> pairs(random);
      case "rollout" -> rollOut();
      default -> throw new IllegalArgumentException(plan);
    }
  }

  private void singles() throws Exception {
    for (HostFault fault : List.of(HostFault.CUT, HostFault.LOSS)) {
      trial(Map.of(follower(), fault));
    }
    for (HostFault fault : HostFault.values()) {
      // Go reads the clock without the C library, where faketime cannot change it.
      if (fault != HostFault.NEW_ADDRESS
          && (fault != HostFault.CLOCK || group instanceof HostedLockstep)) {
        trial(Map.of(group.leader(), fault));
      }
    }
    if (audit.isPresent()) {
      audit.get().requireTrueSpare("no fault");
    }
  }

  private int follower() {
    return (group.leader() + 2) % group.hosts.count();
  }

  private void pairs(Random random) throws Exception {
    for (int round = 0; round < 8; round++) {
      List<HostFault> faults = new ArrayList<>(EnumSet.range(HostFault.POWER, HostFault.CLOCK));
      List<Integer> ids = new ArrayList<>(group.ids());
      Collections.shuffle(faults, random);
      Collections.shuffle(ids, random);
      trial(new TreeMap<>(Map.of(ids.get(0), faults.get(0), ids.get(1), faults.get(1))));
    }
  }

  private void trial(Map<Integer, HostFault> faults) throws Exception {
    int leader = group.leader();
    long term = group.term();
    List<AutoCloseable> ends = new ArrayList<>();
    long since = HostedGroup.now();
    for (Map.Entry<Integer, HostFault> each : faults.entrySet()) {
      ends.add(each.getValue().strike(group, each.getKey()));
    }
    long shown = audit.isPresent() ? audit.get().awaitCauses(faults, since) : 0;
    Thread.sleep(Math.max(0, since + HOLD_MILLIS - HostedGroup.now()));
    long pause = group.pausesSince(since).max().orElseThrow();
    boolean isTolerated = faults.size() == 1 && !faults.containsValue(HostFault.PARTITION);
    boolean isFollower = isTolerated && !faults.containsKey(leader);
    if (audit.isPresent() && isTolerated) {
      faults.forEach(audit.get()::requireOthersReady);
    }
    if (audit.isPresent() && !isFollower && !faults.containsValue(HostFault.NO_CLIENT)) {
      audit.get().requireTrueSpare(faults);
    }
    group.hosts.dropNothing();
    for (AutoCloseable end : ends) {
      end.close();
    }
    long resumed = group.millisToTwoWrites();
    group.awaitReady();
    if (audit.isPresent()) {
      audit.get().awaitAllWell();
      checks
          .assertThat(isFollower && group.term() != term)
          .as("a leader change after %s", faults)
          .isFalse();
    } else {
      Thread.sleep(RESUMES_WITHIN_MILLIS);
    }
    System.out.printf(
        "%-30s leader %d: longest pause %5d ms, shown after %5d ms, resumed after %5d ms, %d leader changes%n",
        faults, leader, pause, shown, resumed, group.term() - term);
    if (group instanceof HostedLockstep) {
      checks
          .assertThat(resumed)
          .as("the time to resume after %s", faults)
          .isLessThan(RESUMES_WITHIN_MILLIS);
      checks
          .assertThat(isTolerated ? pause : 0)
          .as("the pause during %s", faults)
          .isLessThan(2 * RESUMES_WITHIN_MILLIS);
    }
  }

  /**
   * In a StatefulSet's order. Each host is killed, stays away for 4 s, and is ready for 10 s before
   * the next.
   */
  private void rollOut() throws Exception {
    long since = HostedGroup.now();
    for (int host = group.hosts.count() - 1; host >= 0; host--) {
      AutoCloseable away = HostFault.NEW_ADDRESS.strike(group, host);
      Thread.sleep(4_000);
      away.close();
      group.awaitReady();
      Thread.sleep(10_000);
    }
    long lost = group.pausesSince(since).filter(pause -> pause > PAUSE_MILLIS).sum();
    long longest = group.pausesSince(since).max().orElseThrow();
    System.out.printf(
        "no writes for %d of %d ms, longest pause %d ms%n",
        lost, HostedGroup.now() - since, longest);
    // The sum is only a figure, because on a busy machine it counts ordinary writes too.
    if (group instanceof HostedLockstep) {
      checks.assertThat(longest).as("the longest pause").isLessThan(2 * RESUMES_WITHIN_MILLIS);
    }
  }

  /**
   * Overload, a disk that fails while nobody writes, and a follower that fetches 30 MB at 10
   * Mbit/s.
   */
  private void extremes(HealthAudit health) throws Exception {
    health.requireNoAlarmUnderLoad();
    Thread.sleep(3_000);
    int follower = follower();
    AutoCloseable stall = HostFault.DISK.strike(group, follower);
    System.out.println(
        "an idle disk showed after "
            + health.awaitCauses(Map.of(follower, HostFault.DISK), HostedGroup.now())
            + " ms");
    stall.close();
    group.startWriting();
    AutoCloseable away = HostFault.NEW_ADDRESS.strike(group, follower);
    BftMapList map = new BftMapList(health.group().client());
    IntStream.range(0, 600).forEach(i -> map.put("large", List.of("x".repeat(50_000))));
    long term = group.status((follower + 1) % group.hosts.count()).path("regency").asLong();
    long target = group.status((follower + 1) % group.hosts.count()).path("lastDelivered").asLong();
    group.hosts.throttle(follower, "10mbit");
    away.close();
    long since = HostedGroup.now();
    Await.until(
        "it has caught up", () -> group.status(follower).path("lastDelivered").asLong() >= target);
    System.out.printf(
        "caught up in %d ms, longest pause %d ms%n",
        HostedGroup.now() - since, group.pausesSince(since).max().orElseThrow());
    health.awaitAllWell();
    checks.assertThat(group.term()).as("the regency after catching up").isEqualTo(term);
  }
}
