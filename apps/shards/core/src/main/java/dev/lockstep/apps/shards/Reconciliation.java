package dev.lockstep.apps.shards;

import static dev.lockstep.apps.shards.RangeNotes.RANGE;

import dev.lockstep.apps.shards.Succession.Kind;
import dev.lockstep.apps.shards.Succession.Verdict;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/**
 * Turns the verdicts of a {@link Succession} into new maps for the groups. A surviving copy keeps
 * its epoch unless it replaces a newer claim, so that it can be compared with later backups too.
 */
@NullMarked
final class Reconciliation {
  /** Executes rewrites. */
  @FunctionalInterface
  interface Target {
    /**
     * Rewrites a group's map, and returns the group's status afterwards.
     *
     * @param isFinal whether a restored group serves from now on
     */
    GroupStatus rewrite(String group, Rewrite rewrite, boolean isFinal);
  }

  private final Map<String, GroupStatus> groups = new LinkedHashMap<>();
  private final Set<String> restored;
  private final List<Verdict> verdicts;

  /** Sealed slices that their targets can still adopt. */
  private final Set<Move> pending = new HashSet<>();

  /** Sealed slices that their sources unpack or delete in the rewrite. */
  private final List<Move> discarded = new ArrayList<>();

  /** Throws a {@link ShardException} if the operator must decide something first. */
  Reconciliation(List<GroupStatus> statuses, Set<String> restored, Setup.Consent consent) {
    this.restored = restored;
    statuses.stream()
        .sorted(Comparator.comparing(status -> !restored.contains(status.name())))
        .forEach(status -> groups.put(status.name(), status));
    verdicts = Succession.decide(Segment.all(statuses, restored), statuses, consent);
    List<Move> sealed = statuses.stream().flatMap(status -> status.sealed().stream()).toList();
    sealed.stream().filter(this::canBeAdopted).forEach(pending::add);
    // A group that was not restored drops its adopted slices in the ordinary way, by attestation.
    sealed.stream()
        .filter(slice -> !pending.contains(slice))
        .filter(slice ->
            restored.contains(slice.source())
                || !groups.containsKey(slice.target())
                || verdictsOn(slice).stream().anyMatch(this::needsNewEpoch))
        .forEach(discarded::add);
  }

  private List<Verdict> verdictsOn(Move slice) {
    return verdicts.stream()
        .filter(each -> slice.range().contains(each.segment().range()))
        .toList();
  }

  private boolean canBeAdopted(Move slice) {
    GroupStatus target = groups.get(slice.target());
    return target != null
        && target.map().epochs(slice.range()).getMax() < slice.epoch()
        && verdictsOn(slice).stream()
            .allMatch(each ->
                each.kind() == Kind.NEWEST
                    && each.survivor() != null
                    && slice.equals(each.survivor().slice()));
  }

  private boolean needsNewEpoch(Verdict verdict) {
    Copy survivor = verdict.survivor();
    return survivor == null
        ? verdict.kind() == Kind.GIVEN_UP
        : verdict.kind() != Kind.NEWEST
            || (survivor.slice() != null && !pending.contains(survivor.slice()));
  }

  /** Keys without data stay with their last owner, or else go to a restored group. */
  private Claim owner(Verdict verdict, long newEpoch) {
    Segment segment = verdict.segment();
    Copy survivor = verdict.survivor();
    String last = segment.newest().group();
    if (verdict.kind() == Kind.LOST) {
      return new Claim(segment.range(), Claim.UNKNOWN, segment.newest().epoch() + 1);
    } else if (survivor == null) {
      String heir = groups.containsKey(last) ? last : groups.keySet().iterator().next();
      return new Claim(segment.range(), heir, newEpoch);
    }
    return needsNewEpoch(verdict)
        ? new Claim(segment.range(), survivor.group(), newEpoch)
        : survivor.claim();
  }

  /**
   * A group that was not restored keeps its claim if that is merely out of date. A restored one
   * learns the newest epoch, or it would adopt a replayed slice that it has forgotten.
   */
  private Claim nextClaim(GroupStatus status, Verdict verdict, Claim owner) {
    String name = status.name();
    Segment segment = verdict.segment();
    Claim old = segment.claimAt(status);
    boolean isRestored = restored.contains(name);
    if (verdict.kind() == Kind.LOST) {
      // The former owner's claim remains as the evidence that an older copy is not the newest.
      boolean forgot = isRestored && old.epoch() < segment.newest().epoch();
      return forgot || name.equals(segment.newest().group()) ? owner : old;
    }
    Copy survivor = verdict.survivor();
    Move slice = survivor == null ? null : survivor.slice();
    if (slice != null && pending.contains(slice) && slice.target().equals(name)) {
      return isRestored ? new Claim(segment.range(), slice.source(), slice.epoch() - 1) : old;
    }
    boolean couldAdopt =
        discarded.stream()
            .anyMatch(each ->
                each.target().equals(name)
                    && each.range().contains(segment.range())
                    && each.epoch() > old.epoch());
    boolean misleads = old.isLost() || old.epoch() > owner.epoch();
    boolean isParty = old.group().equals(name) || owner.group().equals(name);
    return isRestored || isParty || misleads || couldAdopt ? owner : old;
  }

  /**
   * The groups that must change. Those with slices come first, because a target's new map would let
   * a mover drop them.
   */
  private Map<String, Rewrite> rewrites(long newEpoch) {
    Map<String, Rewrite> rewrites = new LinkedHashMap<>();
    for (GroupStatus status :
        groups.values().stream()
            .sorted(Comparator.comparing(each -> each.sealed().isEmpty()))
            .toList()) {
      RangeMap map =
          RangeMap.of(
              verdicts.stream()
                  .map(each -> nextClaim(status, each, owner(each, newEpoch)))
                  .toList());
      List<Move> slices = status.sealed().stream().filter(discarded::contains).toList();
      if (restored.contains(status.name()) || !map.equals(status.map()) || !slices.isEmpty()) {
        rewrites.put(status.name(), new Rewrite(status.map().digest(), map, slices));
      }
    }
    return rewrites;
  }

  private long lastEpoch() {
    return groups.values().stream().mapToLong(GroupStatus::lastEpoch).max().orElseThrow();
  }

  void apply(Target target) {
    long last = lastEpoch();
    GroupStatus clock =
        verdicts.stream()
            .filter(this::needsNewEpoch)
            .findFirst()
            .map(each -> groups.get(owner(each, 0).group()))
            .orElse(null);
    if (clock != null) {
      // Copy.isAncestorOf needs the new epoch to be a group's time. An empty rewrite reveals it.
      Rewrite empty = new Rewrite(clock.map().digest(), clock.map(), List.of());
      last = Math.max(last, target.rewrite(clock.name(), empty, false).lastEpoch());
    }
    rewrites(last + 1).forEach((name, rewrite) -> target.rewrite(name, rewrite, true));
  }

  Setup.Outcome outcome() {
    List<String> changes = new ArrayList<>();
    groups.keySet().stream()
        .filter(restored::contains)
        .forEach(name -> changes.add("Group " + name + " was restored, and serves again."));
    RangeNotes notes = new RangeNotes();
    RangeNotes lost = new RangeNotes();
    for (Verdict verdict : verdicts) {
      KeyRange range = verdict.segment().range();
      if (verdict.kind() == Kind.LOST) {
        lost.add(
            range,
            "The data of %s is LOST, so its keys are not served. Restore %s, and reconcile again. Or give --give-up to serve the range empty."
                .formatted(
                    RANGE,
                    Succession.backupsWith(verdict.segment(), List.copyOf(groups.values()))));
      } else {
        describe(verdict).forEach(sentence -> notes.add(range, sentence));
      }
    }
    changes.addAll(notes.sentences());
    if (changes.isEmpty()) {
      rewrites(lastEpoch() + 1)
          .keySet()
          .forEach(name -> changes.add("Group " + name + " corrects its record of the owners."));
    }
    return new Setup.Outcome(changes, lost.sentences());
  }

  /** The mark of a restored group may be out of date. */
  private boolean isMarkedAsLost(Segment segment) {
    return groups.values().stream()
        .anyMatch(status -> !restored.contains(status.name()) && segment.claimAt(status).isLost());
  }

  private List<String> describe(Verdict verdict) {
    List<String> sentences = new ArrayList<>();
    Copy survivor = verdict.survivor();
    String owner = owner(verdict, 0).group();
    if (survivor == null) {
      sentences.add("Group %s takes %s, whose data is LOST.".formatted(owner, RANGE));
    } else if (verdict.kind() == Kind.GIVEN_UP || verdict.segment().lacksNewestData()) {
      sentences.add(
          "Group %s serves its copy of %s. Later writes are LOST.".formatted(owner, RANGE));
    } else if (survivor.slice() != null && needsNewEpoch(verdict)) {
      sentences.add("Group %s takes back %s from a slice in transit.".formatted(owner, RANGE));
    } else if (restored.contains(owner) && isMarkedAsLost(verdict.segment())) {
      sentences.add(
          "Group %s serves the lost range %s again, without any writes after its backup."
              .formatted(owner, RANGE));
    }
    for (Copy copy : verdict.segment().copies()) {
      if (survivor == null || copy.equals(survivor)) {
        continue;
      } else if (!copy.isAncestorOf(survivor)) {
        sentences.add(
            "Group %s deletes its copy of %s. Keys that the copy of group %s lacks are LOST."
                .formatted(copy.group(), RANGE, owner));
      } else if (copy.slice() == null) {
        sentences.add(
            "Group %s deletes its outdated copy of %s; group %s has a newer one."
                .formatted(copy.group(), RANGE, survivor.group()));
      }
    }
    return sentences;
  }
}
