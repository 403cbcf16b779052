package dev.lockstep.config;

import dev.lockstep.api.AccessControlled;
import dev.lockstep.api.CallKind;
import dev.lockstep.api.Enrolment;
import dev.lockstep.api.Need;
import dev.lockstep.api.Permissions;
import dev.lockstep.protocol.view.Access;
import dev.lockstep.protocol.view.AccessRule;
import dev.lockstep.protocol.view.Names;
import dev.lockstep.protocol.view.Organisation;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** What one client may do under one access policy. Immutable. */
@NullMarked
public final class Grants implements Permissions {
  // Reasons are part of replies, which are replicated state. They must never change.
  public static final String NO_RIGHT = "has no role and no right";
  public static final String LACKS = "lacks ";
  public static final String REVOKED = "is revoked";
  public static final String EXPIRED = "has a certificate that has expired";
  public static final String FOREIGN = "belongs to no organisation of the group";

  private static final Set<String> BUILT_IN_ROLES =
      Set.of(Access.ADMIN, Access.WRITER, Access.READER, Access.MONITOR, Organisation.OWNER);

  private final Enrolment enrolment;

  /** For each right, ranges that neither overlap nor touch, by their first keys. */
  private final Map<String, NavigableMap<byte[], Need>> ranges;

  private final long endMicros;
  private final @Nullable String refusal;

  private Grants(
      Enrolment enrolment,
      Map<String, NavigableMap<byte[], Need>> ranges,
      long endMicros,
      @Nullable String refusal) {
    this.enrolment = enrolment;
    this.ranges = ranges;
    this.endMicros = endMicros;
    this.refusal = refusal;
  }

  /** Of a client that may do nothing, for this reason. */
  static Grants refused(String reason) {
    return new Grants(Enrolment.NONE, Map.of(), Long.MAX_VALUE, reason);
  }

  /** Of a client to which these rules apply until a time. */
  static Grants of(Enrolment enrolment, List<AccessRule> rules, long endMicros) {
    Map<String, NavigableMap<byte[], Need>> ranges = new HashMap<>();
    rules.stream()
        .flatMap(rule -> rule.rights().stream())
        .distinct()
        .forEach(right -> ranges.put(right, union(rules, right, enrolment.organisation())));
    ranges.values().removeIf(Map::isEmpty);
    boolean hasAny = !ranges.isEmpty() || !enrolment.roles().isEmpty();
    return new Grants(enrolment, ranges, endMicros, hasAny ? null : NO_RIGHT);
  }

  private static NavigableMap<byte[], Need> union(
      List<AccessRule> rules, String right, String organisation) {
    NavigableMap<byte[], Need> union = new TreeMap<>(Arrays::compareUnsigned);
    rules.stream()
        .filter(rule -> rule.gives(right))
        .filter(rule -> !organisation.isEmpty() || rule.needsNoOrganisation())
        .flatMap(rule -> rangesOf(rule, right, organisation).stream())
        .sorted(Comparator.comparing(Need::from, Arrays::compareUnsigned))
        .forEach(next -> {
          Need last = union.isEmpty() ? null : union.lastEntry().getValue();
          if (last == null || !reaches(last, next.from())) {
            union.put(next.from(), next);
          } else if (!reaches(last, next.to())) {
            union.put(last.from(), Need.range(right, last.from(), next.to()));
          }
        });
    return union;
  }

  /** The keys under the rule's prefix, cut at its exceptions. */
  private static List<Need> rangesOf(AccessRule rule, String right, String organisation) {
    Need whole = Need.prefix(right, AccessRule.expand(rule.prefix(), organisation));
    List<Need> gaps =
        rule.except().stream()
            .map(each -> Need.prefix(right, AccessRule.expand(each, organisation)))
            .sorted(Comparator.comparing(Need::from, Arrays::compareUnsigned))
            .toList();
    List<Need> ranges = new ArrayList<>();
    byte[] from = whole.from();
    for (Need gap : gaps) {
      if (Arrays.compareUnsigned(from, gap.from()) < 0) {
        ranges.add(Need.range(right, from, gap.from()));
      }
      byte[] end = gap.to();
      if (end == null || reaches(gap, whole.to())) {
        return ranges;
      }
      from = Arrays.compareUnsigned(from, end) < 0 ? end : from;
    }
    ranges.add(Need.range(right, from, whole.to()));
    return ranges;
  }

  /** Whether the range ends at this bound or later. Null stands for no end. */
  private static boolean reaches(Need range, byte @Nullable [] bound) {
    return range.to() == null || (bound != null && Arrays.compareUnsigned(range.to(), bound) >= 0);
  }

  @Override
  public Enrolment enrolment() {
    return enrolment;
  }

  @Override
  public boolean allows(Need need) {
    Need alternative = need.alternative();
    return has(need) || (alternative != null && allows(alternative));
  }

  private boolean has(Need need) {
    if (need.isRole()) {
      return enrolment.hasRole(need.name());
    }
    NavigableMap<byte[], Need> own = ranges.getOrDefault(need.name(), ranges.get(Names.ALL));
    if (need.isForSomeKey()) {
      return own != null;
    }
    Map.Entry<byte[], Need> around = own == null ? null : own.floorEntry(need.from());
    return around != null && reaches(around.getValue(), need.to());
  }

  /** Whether pushes reach it: it may read something, or has a role that the service defines. */
  public boolean mayListen() {
    return ranges.containsKey(Need.READ)
        || ranges.containsKey(Names.ALL)
        || !BUILT_IN_ROLES.containsAll(enrolment.roles());
  }

  /** Why it may do nothing at this time of the group, or null. */
  public @Nullable String refusalAt(long timeMicros) {
    return timeMicros >= endMicros ? EXPIRED : refusal;
  }

  /** Why it may not make a call with these needs, or null. */
  public @Nullable String refusalOf(List<Need> needs) {
    for (Need need : needs) {
      if (!allows(need)) {
        return LACKS + need;
      }
    }
    return null;
  }

  /** Why a service must not see its call at this time of the group, or null. */
  public @Nullable String refusal(long timeMicros, Object service, byte[] command, CallKind kind) {
    String always = refusalAt(timeMicros);
    try {
      return always != null ? always : refusalOf(AccessControlled.of(service, command, kind));
    } catch (RuntimeException | StackOverflowError ofTheService) {
      return refusalOf(List.of(Need.all(Names.ALL)));
    }
  }

  /** The same rights, for a call on behalf of a user. */
  public Grants forUser(String user) {
    return user.isEmpty() ? this : new Grants(enrolment.withUser(user), ranges, endMicros, refusal);
  }
}
