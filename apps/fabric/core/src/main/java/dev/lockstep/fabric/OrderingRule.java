package dev.lockstep.fabric;

import org.jspecify.annotations.NullMarked;

/** The changes of each {@link RulesVersion}. A logged command keeps the version that it names. */
@NullMarked
public enum OrderingRule {
  /** Nodes make proposals, and queries are answered when they are ordered. */
  CONSORTIUM(RulesVersion.V2),
  /** Exactly those may sign whom peers accept, such as Ed25519 signers under V3_0. */
  SIGNERS_OF_PEERS(RulesVersion.V2),
  /** A configuration must pass the checks that peers make. */
  CHECKS_OF_PEERS(RulesVersion.V2),
  /** An unknown field of an envelope has its shortest tag. */
  SHORTEST_TAGS(RulesVersion.V2),
  /** A configuration may have earlier capabilities beside a current one. */
  SUPERSEDED_CAPABILITIES(RulesVersion.V2),
  /** An update may change the consensus type and its state. */
  CONSENSUS_MIGRATION(RulesVersion.V2),
  /** A configuration must not depend on a retired node. */
  NO_RETIRED_SIGNERS(RulesVersion.V3),
  /** Every node belongs to an organisation of every channel. */
  NO_OUTSIDERS(RulesVersion.V4),
  /** A BFT channel cuts blocks after its {@code request_batch_max_interval}. */
  BATCH_INTERVAL(RulesVersion.V4);

  private final RulesVersion since;

  OrderingRule(RulesVersion since) {
    this.since = since;
  }

  /** The first version that has it. */
  public RulesVersion since() {
    return since;
  }

  /** Whether this version has it. */
  public boolean holdsUnder(RulesVersion version) {
    return version.number() >= since.number();
  }
}
