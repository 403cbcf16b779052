package dev.lockstep.protocol.view;

/** The quorums of each instance: those of the view that orders it. */
public interface InstanceQuorums {
  QuorumSystem quorums(long instance);
}
