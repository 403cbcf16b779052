package dev.lockstep.config;

import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.view.Domains;
import dev.lockstep.protocol.view.GroupRule;
import dev.lockstep.protocol.view.View;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** What the entries {@code restored} of a configuration say about the group's histories. */
@NullMarked
public final class Generations {
  /**
   * Marks an id whose second word ends with two fields: a byte for {@link #restoredVersions}, or 0,
   * and two for the number of instances that its restore carried.
   */
  private static final long MARK = 0x4341_5252_4900_0000L;

  /** As {@link #MARK}, and the id's last word is the {@link #numberFloor}. */
  private static final long FLOOR_MARK = 0x464c_4f4f_5200_0000L;

  /** What a restore adds to the last floor if its clock is not past that. */
  private static final long FLOOR_STEP = 1L << 40;

  private static final long FIELDS = 0xff_ffff;
  private static final long COUNT = 0xffff;
  private static final int MAX_VERSION = 0xff;

  private Generations() {}

  /**
   * The id of a new generation: 128 random bits, and 128 bits of the generation that it ends. A
   * second restore of one backup drops the entry of the first, so this is the only trace of it.
   */
  public static Digest newId(Digest ended) {
    SecureRandom random = new SecureRandom();
    return new Digest(random.nextLong(), random.nextLong(), ended.c(), ended.d());
  }

  /**
   * The id of a generation that must remember more than its entry says. The fields take the place
   * of half the random bits. In the id, they are covered by the generation's name, and clients of
   * earlier releases can still read {@code cluster.yaml} and trust files.
   *
   * @param ended the group so far, whose later restores the backup may not know
   * @param carried for how many instances the survivors of a lost quorum had voted
   * @param nowMicros the time of the restore
   */
  public static Digest newId(Domains ended, View first, int carried, long nowMicros) {
    Digest id = newId(ended.now());
    long lastFloor = ended.restored().stream().mapToLong(Generations::floor).max().orElse(0);
    long version =
        restoredVersions(ended, first).stream()
            .mapToInt(each -> Math.min(each, MAX_VERSION))
            .min()
            .orElse(0);
    long fields = version << Short.SIZE | carried;
    return new Digest(
        id.a(),
        FLOOR_MARK | fields,
        id.c(),
        nowMicros > lastFloor ? nowMicros : lastFloor + FLOOR_STEP);
  }

  private static long fields(Domains.Restored restore) {
    return has(restore, MARK) || has(restore, FLOOR_MARK) ? restore.id().b() & FIELDS : 0;
  }

  private static boolean has(Domains.Restored restore, long mark) {
    return (restore.id().b() & ~FIELDS) == mark;
  }

  private static long floor(Domains.Restored restore) {
    return has(restore, FLOOR_MARK) ? restore.id().d() : 0;
  }

  /**
   * What the numbers that a service gives out at this instance must exceed: the time of the last
   * restore in microseconds. A counter that began below one floor has not reached the next, even if
   * the restore knows nothing of the history that it discards.
   */
  public static long numberFloor(Domains group, long instance) {
    int restores = restoresBeforeRequests(group, instance);
    return restores == 0 ? 0 : floor(group.restored().get(restores - 1));
  }

  /**
   * The last instance whose requests were made before a restore. A later restore may have cut them
   * short.
   */
  private static long lastInstanceBefore(Domains group, int restore) {
    return group.restored().stream()
        .skip(restore)
        .mapToLong(each -> each.after() + (fields(each) & COUNT))
        .min()
        .orElseThrow();
  }

  private static int restoresBeforeRequests(Domains group, long instance) {
    int count = group.restored().size();
    while (count > 0 && lastInstanceBefore(group, count - 1) >= instance) {
      count--;
    }
    return count;
  }

  /**
   * The generation in which the requests of an instance were made, and whose name their signatures
   * have.
   */
  public static Digest nameOfRequests(Domains group, long instance) {
    return new Domains(
            group.founding(), group.restored().subList(0, restoresBeforeRequests(group, instance)))
        .now();
  }

  /**
   * The view whose members and managers have signed for the requests of an instance.
   *
   * @param ordering orders the instance
   * @param before the view that it has followed, if any
   */
  public static View viewOfRequests(
      Domains group, long instance, View ordering, @Nullable View before) {
    boolean isTooNew =
        group.restored().stream()
            .skip(restoresBeforeRequests(group, instance))
            .anyMatch(each ->
                each.view() != null
                    && each.view().id() == ordering.id()
                    && each.after() < instance);
    return isTooNew && before != null ? before : ordering;
  }

  /** Whether the group's last restore ended this generation. */
  public static boolean lastEnded(Domains group, Digest generation) {
    if (group.restored().isEmpty()) {
      return false;
    }
    Domains.Restored last = group.restored().get(group.restored().size() - 1);
    return last.id().c() == generation.c()
        && (has(last, FLOOR_MARK) || last.id().d() == generation.d());
  }

  /** The last instance that two generations of one group share. */
  public static long commonInstances(Domains one, Domains other) {
    return Stream.concat(
            one.restored().stream().filter(each -> !other.restored().contains(each)),
            other.restored().stream().filter(each -> !one.restored().contains(each)))
        .mapToLong(Domains.Restored::after)
        .min()
        .orElse(Long.MAX_VALUE);
  }

  /**
   * The last instance whose requests were made before each restore that continued under rules
   * version 2. A group that has switched to that version gets a view with each restore.
   */
  public static List<Long> restoresUnderSecondRules(Domains group, View first) {
    return IntStream.range(0, group.restored().size())
        .filter(each ->
            GroupRule.KNOWN_RESTORES.holdsIn(
                Objects.requireNonNullElse(group.restored().get(each).view(), first)))
        .mapToObj(each -> lastInstanceBefore(group, each))
        .toList();
  }

  /**
   * For each of those restores, the earliest version of the service with which it or one before it
   * went on, including those that it has undone.
   */
  public static List<Integer> restoredVersions(Domains group, View first) {
    List<Integer> versions = new ArrayList<>();
    for (Domains.Restored each : group.restored()) {
      View view = Objects.requireNonNullElse(each.view(), first);
      int before = (int) (fields(each) >> Short.SIZE);
      if (GroupRule.KNOWN_RESTORES.holdsIn(view)) {
        versions.add(before == 0 ? view.serviceVersion() : Math.min(before, view.serviceVersion()));
      }
    }
    return List.copyOf(versions);
  }
}
