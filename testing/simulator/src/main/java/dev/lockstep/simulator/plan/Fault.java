package dev.lockstep.simulator.plan;

/**
 * The classes of faults that the environment can have; Byzantine behaviour comes on top of them.
 */
public enum Fault {
  /** Messages vanish. */
  LOSS("loss"),
  /** Messages arrive twice. */
  DUPLICATION("duplication"),
  /** Messages overtake one another. */
  REORDERING("reordering"),
  /** Links are slow for a while. */
  DELAY("delay"),
  /** Two groups of replicas cannot talk; what is sent meanwhile is lost. */
  PARTITION("partition"),
  /** As a partition, but what is sent meanwhile arrives when it is over. */
  STALL("stall"),
  /** One group does not hear another, which does hear it. */
  ONE_WAY("one-way"),
  /** Channels break and are made anew; what was under way is lost. */
  RECONNECT("reconnect"),
  /** Messages of one type are lost on their way to some replicas, for some instances. */
  TARGETED("targeted"),
  /** Processes are killed and started again; their disks stay as they are. */
  CRASH("crash"),
  /** Machines lose power: what was not synced is gone, except for a random prefix. */
  POWER("power"),
  /** A replica comes back with an empty disk; it counts against f until it has recovered. */
  DISK_LOSS("disk-loss"),
  /** A replica stops and later goes on where it was. */
  PAUSE("pause"),
  /** Clocks jump, within the bound in which correct clocks agree. */
  CLOCK("clock"),
  /** The clock of a replica is wrong beyond that bound; it counts against f for the whole run. */
  WRONG_CLOCK("wrong-clock"),
  /** A client's requests never reach some replicas, for the whole run. */
  CLIENT_LINK("client-link"),
  /**
   * Processes die at their next moments of persistence: between a record and what may follow it,
   * before and after an fsync, around a checkpoint; what they want to say from there on is lost.
   */
  PERSISTENCE_CRASH("persistence-crash"),
  /** All machines lose power at once. */
  BLACKOUT("blackout"),
  /** Writes fail, so the process stops; later the disk has room again. */
  DISK_FULL("disk-full"),
  /**
   * Bits flip in the vote file: a replica loses its votes and what it decided since; it counts
   * against f until it has recovered.
   */
  BIT_ROT("bit-rot"),
  /** Bits flip in the newest checkpoint of a replica that is down. */
  CHECKPOINT_ROT("checkpoint-rot"),
  /**
   * A replica runs, but hears nobody for so long that it needs the state of others: that replaces
   * one that is in use.
   */
  ISOLATION("isolation"),
  /**
   * A replica is down for so long that it needs the state of others, and dies again at a moment of
   * persistence while it takes that up.
   */
  TRANSFER_CRASH("transfer-crash"),
  /**
   * What leaders say to begin a regency or an instance is lost, for more regencies in a row than
   * there are replicas.
   */
  LEADERLESS("leaderless"),
  /** A replica dies and never comes back; it counts against f for the whole run. */
  GONE("gone"),
  /**
   * When a change of the group is proposed, each replica hears of the instances around it up to
   * another one, and the next changes of leader lose some of their messages.
   */
  CHANGE_SPLIT("change-split"),
  /** A leader loses power right after its first proposal in a view, which few hear. */
  CHANGE_POWER("change-power"),
  /** A member dies when a change of the group is proposed, and needs a state when it returns. */
  CHANGE_ABSENCE("change-absence"),
  /** One replica alone locks values and executes them tentatively, and the next SYNC frees them. */
  LOST_LOCK("lost-lock"),
  /** All replicas are stopped in an orderly way and started again, one after the other. */
  ROLLING_RESTART("rolling-restart"),
  /**
   * A replica fails to install its next states. The plan makes the group depend on its transfer.
   */
  STRANDED("stranded"),
  /** The leader is cut off while it holds a lease, and clients go on reading from it. */
  STALE_LEADER("stale-leader"),
  /** Old records and pieces decay on all replicas, so that one good copy of each is left. */
  DECAY("decay"),
  /**
   * A replica starts from an old copy of its folder; it counts against f until it has recovered.
   */
  OLD_COPY("old-copy"),
  /**
   * A replica installs a state that one peer alone can confirm, and then the group needs its vote.
   */
  UNCONFIRMED("unconfirmed"),
  /**
   * A member is replaced while too few of the new view have the state, and then another one dies.
   */
  HANDOVER("handover"),
  /**
   * A replica is backed up at any moment, and a copy of another one's folder is restored from that.
   * So is a whole group.
   */
  BACKUP("backup"),
  /** The clocks of one machine, or of all, leap by minutes or years, and return. */
  CLOCK_LEAP("clock-leap"),
  /**
   * A client dies, and another process repeats its keyed call. The clocks leap between the
   * attempts.
   */
  KEY_RETRY("key-retry"),
  /** A replica misses a migration that fails, and returns with code in which it succeeds. */
  CORRECTED_CODE("corrected-code"),
  /** Ordered reads run out of memory on one replica. */
  FAILED_READ("failed-read"),
  /**
   * Thousands of clients lose their connections and return at once, some send more than slow
   * replicas can hold, and others end without closing their sessions. It takes a whole run.
   */
  CROWD("crowd"),
  /** For some regencies, the WRITEs of an instance reach one replica at most. */
  LOST_WRITES("lost-writes");

  private final String label;

  Fault(String label) {
    this.label = label;
  }

  /** The name on the command line. */
  public String label() {
    return label;
  }

  /** Whether it strikes at changes of the group, and so does nothing in a run without them. */
  public boolean isAimedAtChanges() {
    return this == CHANGE_SPLIT
        || this == CHANGE_POWER
        || this == CHANGE_ABSENCE
        || this == CORRECTED_CODE;
  }

  /** Whether it is a story that takes a whole run, and needs the managers. */
  public boolean isPlot() {
    return this == UNCONFIRMED || this == HANDOVER;
  }

  /** Returns null when there is no such fault. */
  public static Fault byLabelOrNull(String label) {
    for (Fault fault : values()) {
      if (fault.label.equals(label)) {
        return fault;
      }
    }
    return null;
  }
}
