package dev.lockstep.apps.etcd.store;

import dev.lockstep.api.Need;
import dev.lockstep.apps.etcd.proto.AccessRule;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;

/** What one client may do in a group without an access policy: the union of its rules. */
@NullMarked
final class Rights implements Predicate<Need> {
  private final RangeSet read;
  private final RangeSet write;
  private final boolean compact;

  /** Whether any rule applies to the client, even one without a right. */
  private final boolean any;

  Rights(List<AccessRule> rules) {
    read = union(rules, AccessRule::getRead);
    write = union(rules, AccessRule::getWrite);
    compact = rules.stream().anyMatch(AccessRule::getCompact);
    any = !rules.isEmpty();
  }

  private static RangeSet union(List<AccessRule> rules, Predicate<AccessRule> grants) {
    return new RangeSet(
        rules.stream()
            .filter(grants)
            .map(rule -> KeyRange.of(rule.getPrefix(), KeyRange.prefixEnd(rule.getPrefix())))
            .toList());
  }

  @Override
  public boolean test(Need need) {
    if (need.equals(Needs.ANY_RIGHT)) {
      return any;
    } else if (need.name().equals(Needs.COMPACT)) {
      return compact;
    }
    RangeSet keys = need.name().equals(Need.READ) ? read : write;
    return need.isForSomeKey()
        ? keys.isNotEmpty()
        : keys.covers(new KeyRange(need.from(), need.to()));
  }
}
