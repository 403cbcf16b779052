package dev.lockstep.apps.shards;

import static dev.lockstep.apps.shards.RangeNotes.RANGE;

import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Decides which copy of each {@link Segment} survives a restore. The newest one does. Whatever else
 * could cost data needs the operator's consent, so the order of restores does not matter.
 */
@NullMarked
final class Succession {
  /** How the keys of a segment get their owner. */
  enum Kind {
    /** The newest copy has the newest data, and all others are its ancestors. */
    NEWEST,
    /** The operator chose among copies that have diverged. */
    CHOSEN,
    /** The operator gave up the newest data. An older copy takes its place, if there is one. */
    GIVEN_UP,
    /** No group has a copy, and none serves the keys. */
    LOST
  }

  /** The decision for a segment, and the copy that survives. */
  record Verdict(Segment segment, Kind kind, @Nullable Copy survivor) {}

  private static final int SHOWN = 3;

  private final List<GroupStatus> groups;
  private final Setup.Consent consent;
  private final RangeNotes obstacles = new RangeNotes();
  private final Set<KeyRange> blocked = new HashSet<>();

  private Succession(List<GroupStatus> groups, Setup.Consent consent) {
    this.groups = groups;
    this.consent = consent;
  }

  /** Throws a {@link ShardException} that names the operator's choices if consent is missing. */
  static List<Verdict> decide(
      List<Segment> segments, List<GroupStatus> groups, Setup.Consent consent) {
    Succession succession = new Succession(groups, consent);
    List<Verdict> verdicts = segments.stream().map(succession::decide).toList();
    List<String> obstacles = succession.obstacles.sentences();
    if (!obstacles.isEmpty()) {
      throw new ShardException(obstacles.get(0) + succession.otherRanges(verdicts));
    }
    return verdicts;
  }

  /** The option that a refusal offers for one range also decides about these. */
  private String otherRanges(List<Verdict> verdicts) {
    KeyRange named = obstacles.firstRange();
    RangeNotes others = new RangeNotes();
    verdicts.stream()
        .filter(each -> each.kind() == Kind.LOST || blocked.contains(each.segment().range()))
        .map(each -> each.segment().range())
        .filter(range -> !named.contains(range))
        .forEach(range -> others.add(range, RANGE));
    List<String> all = others.sentences();
    return all.isEmpty()
        ? ""
        : ". An option applies to all ranges, so try it without --apply first. These other ranges need a decision too: "
            + all.stream().limit(SHOWN).collect(Collectors.joining(", "))
            + (all.size() > SHOWN ? " and " + (all.size() - SHOWN) + " more" : "");
  }

  private Verdict decide(Segment segment) {
    List<Copy> copies = segment.copies();
    Copy usable = copies.stream().filter(Copy::canBeServed).findFirst().orElse(null);
    Kind kind = Kind.GIVEN_UP;
    if (isOrphan(segment)) {
      require(consent.takeOver(), segment, missingOwner(segment.newest().group()));
    } else if (copies.isEmpty()) {
      kind = consent.giveUp() ? Kind.GIVEN_UP : Kind.LOST;
    } else if (segment.lacksNewestData()) {
      require(
          consent.giveUp(),
          segment,
          "group %s has only an older copy of %s. To get the newest data, first restore %s; or give --give-up to serve the older copy"
              .formatted(copies.get(0).group(), RANGE, backupsWith(segment, groups)));
    } else if (!copies.get(0).canBeServed()) {
      require(
          consent.giveUp(),
          segment,
          "the newest copy of %s is in a slice that group %s cannot take back. First restore %s; or give --give-up to delete it"
              .formatted(RANGE, copies.get(0).group(), backupsWith(segment, groups)));
    } else {
      kind = Kind.NEWEST;
    }
    if (!segment.hasDiverged()) {
      return new Verdict(segment, kind, usable);
    }
    List<Copy> candidates = copies.stream().filter(Copy::canBeServed).toList();
    Optional<Copy> kept =
        consent.keep().stream()
            .flatMap(name -> candidates.stream().filter(copy -> copy.group().equals(name)))
            .findFirst();
    require(kept.isPresent() || candidates.isEmpty(), segment, divergence(candidates));
    return new Verdict(segment, kept.isPresent() ? Kind.CHOSEN : kind, kept.orElse(null));
  }

  private void require(boolean isAllowed, Segment segment, String otherwise) {
    if (!isAllowed) {
      obstacles.add(segment.range(), otherwise);
      blocked.add(segment.range());
    }
  }

  /** Whether nobody serves the keys, and the group that may have them is not listed. */
  private boolean isOrphan(Segment segment) {
    String owner = segment.newest().group();
    if (owner.equals(Claim.UNKNOWN)) {
      return groups.stream().noneMatch(status -> segment.claimAt(status).isLost());
    }
    return segment.copies().stream().noneMatch(Copy::isServed)
        && groups.stream().noneMatch(status -> status.name().equals(owner));
  }

  /** If no group has heard of these keys, their owner is one of the groups that have left. */
  private String missingOwner(String owner) {
    List<String> listed = groups.stream().map(GroupStatus::name).toList();
    String candidate =
        groups.stream()
            .flatMap(status -> status.peers().stream())
            .map(GroupStatus.Peer::name)
            .filter(name -> !listed.contains(name))
            .findFirst()
            .orElse("NAME");
    return "the last known owner of %s is %s, which is not in %s; add it with 'lockstep shards init STORE --group %s=DIR', or give --take-over if it is gone for good with its data"
        .formatted(
            RANGE,
            owner.isEmpty() ? "an unknown group" : "group " + owner,
            StoreFolder.FILE,
            owner.isEmpty() ? candidate : owner);
  }

  private static String divergence(List<Copy> copies) {
    return "the copies of %s may have diverged in an earlier restore or take-over, so each may have keys that another lacks; give %s. The other copies are then deleted, so back up their groups first"
        .formatted(
            RANGE,
            copies.stream()
                .map(copy ->
                    "--keep %s (%s)"
                        .formatted(copy.group(), copy.isServed() ? "in use" : "not in use"))
                .distinct()
                .collect(Collectors.joining(" or ")));
  }

  /** Says which backups may hold the data of a segment. */
  static String backupsWith(Segment segment, List<GroupStatus> groups) {
    String owner = segment.newest().group();
    String former =
        groups.stream()
            .filter(status -> !segment.claimAt(status).group().equals(Claim.UNKNOWN))
            .filter(status -> !segment.claimAt(status).group().equals(status.name()))
            .map(GroupStatus::name)
            .filter(name -> !name.equals(owner))
            .collect(Collectors.joining(" or "));
    return "a backup that holds the range"
        + (owner.isEmpty() ? "" : ": a later one of group " + owner)
        + (former.isEmpty()
            ? ""
            : (owner.isEmpty() ? ":" : ", or") + " an earlier one of group " + former)
        + " (back that group up first, because a restore discards its later writes to all its ranges)";
  }
}
