package dev.lockstep.protocol.replica.facts;

import dev.lockstep.protocol.consensus.Consensus;

/** Makes the consensus of a slot that is being opened: all else of the slot is there. */
public interface Instances {
  Consensus open(Slot slot);
}
