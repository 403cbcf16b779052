package dev.lockstep.api;

import org.jspecify.annotations.NullMarked;

/**
 * Implemented by a service whose behavior changes over the life of its group. The managers switch
 * the version at one instance, with {@code lockstep view upgrade-service DIR}, and each command
 * must be executed by its {@link MessageContext#serviceVersion}. A service without this interface
 * has version 1.
 *
 * <pre>{@code
 * long step = context.serviceVersion() >= 2 ? 10 : 1;
 * }</pre>
 */
@NullMarked
public interface VersionedService {
  /** The newest version that this code can execute. Asked once, at the start. */
  int version();

  /**
   * The oldest one. A replica does not start from a checkpoint or log of an earlier version, so
   * keep the earlier code for as long as you keep its backups. The audit of a ledger needs all
   * versions.
   */
  default int oldestVersion() {
    return 1;
  }

  /**
   * Migrates the state from {@code version - 1}, before the first command or read of that version.
   * If a switch skips versions, it is called for each in turn. It runs on the executing thread,
   * must be deterministic, and may write to the {@linkplain ServiceHost#store store}.
   *
   * <p>If it throws, its changes are undone, and the earlier version stays in force until the
   * managers switch to a higher one. Before version 4 of the group's rules, and in a service that
   * attests, the replica stops instead, so that corrected code can start.
   */
  default void onUpgrade(int version) {}

  /**
   * What the replica calls. Override this one for a migration that gives out {@linkplain
   * MessageContext#nextNumber numbers}: they must be above the floor.
   */
  default void onUpgrade(int version, long numberFloor) {
    onUpgrade(version);
  }

  /**
   * The service itself, the first versioned one that it {@linkplain ServiceWrapper wraps}, or else
   * version 1. The version of a {@link StoredService} is at least the newest one in its types.
   */
  static VersionedService of(Executable service) {
    if (service instanceof VersionedService versioned) {
      return service instanceof StoredService stored
              && stored.newestVersionInTypes() > versioned.version()
          ? new RaisedVersion(versioned, stored.newestVersionInTypes())
          : versioned;
    }
    return service instanceof ServiceWrapper wrapper ? of(wrapper.inner()) : () -> 1;
  }
}
