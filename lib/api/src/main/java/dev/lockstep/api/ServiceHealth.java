package dev.lockstep.api;

import java.util.List;
import java.util.OptionalInt;
import org.jspecify.annotations.NullMarked;

/**
 * Implemented by a service that can be unwell while its replication is not. Its conditions are part
 * of the replica's health. A {@link ServiceWrapper} need not forward them. The methods are called
 * from any thread and must not block.
 */
@NullMarked
public interface ServiceHealth {
  /** What is wrong now. */
  List<ServiceCondition> conditions(Group group);

  /** How many more of the reachable members may stop, if the service needs more than a quorum. */
  default OptionalInt spareMembers(Group group) {
    return OptionalInt.empty();
  }

  /**
   * The group as one replica sees it. The state and the replies must not depend on it.
   *
   * @param members the ids in the present view
   * @param reachable those of them that the replica reaches, itself included
   * @param notePrefix how the group's {@linkplain Attesting attestations} begin. Each restore
   *     changes it
   */
  record Group(List<Integer> members, List<Integer> reachable, String notePrefix) {}
}
