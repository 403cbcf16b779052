package dev.lockstep.fabric;

import org.jspecify.annotations.NullMarked;

/** The changes of each version of the service. Only a restore switches that version. */
@NullMarked
public enum RestoreRule {
  /** A restore pauses the channels. */
  PAUSE(2),
  /** A restore gives the directory the nodes of its view. */
  NODES_FOLLOW_VIEW(3);

  private final int since;

  RestoreRule(int since) {
    this.since = since;
  }

  /** Whether this version of the service has it. */
  public boolean holdsUnder(int serviceVersion) {
    return serviceVersion >= since;
  }
}
