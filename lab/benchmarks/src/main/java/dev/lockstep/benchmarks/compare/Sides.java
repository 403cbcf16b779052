package dev.lockstep.benchmarks.compare;

import dev.lockstep.benchmarks.floor.Floor;
import dev.lockstep.network.Transports;

/** The sides that there are. */
final class Sides {
  /** Where the peers' module has its classes, which nothing here depends on. */
  private static final String PEERS = "dev.lockstep.peers.";

  private Sides() {}

  static Side floor(int faults) {
    return new Side(
        "floor",
        "bare message pattern",
        Floor.class.getName(),
        3 * faults + 1,
        faults,
        false,
        "nothing",
        "nothing");
  }

  static Side lockstep(int faults, boolean synced) {
    return lockstep(
        "lockstep",
        "Lockstep, Byzantine",
        LockstepGroup.Mode.BYZANTINE,
        faults,
        synced,
        "votes are signed, requests vouched for by f+1 replicas");
  }

  static Side lockstepSigned(boolean synced) {
    return lockstep(
        "lockstep-signed",
        "Lockstep, Byzantine, signed requests",
        LockstepGroup.Mode.SIGNED,
        1,
        synced,
        "votes and requests are signed");
  }

  /** With a timeout for local networks. */
  static Side lockstepLocal() {
    return lockstep(
        "lockstep-local",
        "Lockstep, Byzantine, short timeout",
        LockstepGroup.Mode.LOCAL,
        1,
        false,
        "votes are signed, requests vouched for by f+1 replicas");
  }

  static Side lockstepCrash(int faults, boolean synced) {
    return lockstep(
        "lockstep-crash",
        "Lockstep, crash",
        LockstepGroup.Mode.CRASH,
        faults,
        synced,
        "nothing is signed");
  }

  private static Side lockstep(
      String system,
      String title,
      LockstepGroup.Mode mode,
      int faults,
      boolean synced,
      String authenticates) {
    return new Side(
        system,
        title,
        mode.name(),
        (mode == LockstepGroup.Mode.CRASH ? 2 : 3) * faults + 1,
        faults,
        synced,
        "all connections, both ends (TLS 1.3, " + Transports.description() + "); " + authenticates,
        synced ? "votes and decisions, synced" : "votes and decisions, written, not synced");
  }

  static Side peer(String system, boolean synced) {
    String how = synced ? ", synced" : ", written, not synced";
    return switch (system) {
      case "aeron" -> peer(system, "Aeron Cluster", "AeronPeer", synced, "log" + how);
      case "jraft" -> peer(system, "SOFAJRaft", "JRaftPeer", synced, "log in RocksDB" + how);
      case "ratis" -> peer(system, "Apache Ratis", "RatisPeer", synced, "log" + how);
      default -> throw new IllegalArgumentException("no peer is called " + system);
    };
  }

  private static Side peer(
      String system, String title, String className, boolean synced, String persists) {
    return new Side(system, title, PEERS + className, 3, 1, synced, "nothing", persists);
  }

  static boolean isLockstep(Side side) {
    return side.system().startsWith("lockstep");
  }

  static boolean isPeer(Side side) {
    return side.contestant().startsWith(PEERS);
  }
}
