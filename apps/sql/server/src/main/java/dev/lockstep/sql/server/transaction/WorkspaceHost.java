package dev.lockstep.sql.server.transaction;

import dev.lockstep.sql.message.Endorsement;
import dev.lockstep.sql.server.engine.Engine;
import dev.lockstep.sql.server.state.CommitHistory;
import java.security.SecureRandom;
import java.util.Collection;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * What the statements in all workspaces know of their replica beside its database. Safe for any
 * number of threads.
 */
@NullMarked
public final class WorkspaceHost {
  private static final SecureRandom TENURES = new SecureRandom();

  private final Overlaps overlaps = new Overlaps();
  private final Set<Workspace> prepared = ConcurrentHashMap.newKeySet();

  private final DiskGuard disk;

  private volatile @Nullable Workspace definer;
  private volatile long settled;
  private volatile long announced;
  private volatile long expected;
  private volatile long tenure = newTenure();

  public WorkspaceHost(Engine engine) {
    disk = new DiskGuard(engine::freeBytes);
  }

  DiskGuard disk() {
    return disk;
  }

  private static long newTenure() {
    return TENURES.nextLong() | 1;
  }

  /** See {@link Endorsement#tenure}. */
  long tenure() {
    return tenure;
  }

  /** Before locks are freed whose transaction may still be committed. */
  void endTenure() {
    tenure = newTenure();
  }

  /** How many commits it has, with one whose verdict is known and that may be visible already. */
  long version() {
    return announced;
  }

  /** The same without that one. The {@link CommitHistory} has all these. */
  long settled() {
    return settled;
  }

  /** The same with any commit that is under way. */
  long versionAtMost() {
    return expected;
  }

  /** Those whose commits may be on their way; see {@link Workspace#prepare}. */
  Set<Workspace> prepared() {
    return prepared;
  }

  /** One transaction at a time changes the schema. */
  void onDefined(Workspace by) {
    definer = by;
  }

  /** Whether another open transaction has changed or dropped one of these sequences. */
  boolean isTaken(Collection<String> sequences, Workspace asking) {
    Workspace last = definer;
    return last != null
        && !last.equals(asking)
        && !sequences.stream().allMatch(last.schema()::isShared);
  }

  public Overlaps overlaps() {
    return overlaps;
  }

  /** A command begins that may lead to this version. */
  public void expect(long version) {
    expected = version;
  }

  /** Its commit is about to become visible. */
  public void announce(long version) {
    announced = version;
  }

  /** A command is over. */
  void settle(long version) {
    announced = version;
    expected = version;
    settled = version;
    overlaps.close();
  }
}
