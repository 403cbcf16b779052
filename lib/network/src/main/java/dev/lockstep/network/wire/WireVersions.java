package dev.lockstep.network.wire;

import org.jspecify.annotations.NullMarked;

/**
 * The versions of the wire format that one end speaks. A dialer offers its newest one. If that is
 * refused, it dials again in the version of the refusal, which is the other end's newest.
 */
@NullMarked
public record WireVersions(int oldest, int newest) {
  /** This release's versions. The oldest stays 6 for as long as release 1e4b0723 is supported. */
  public static final WireVersions SUPPORTED = new WireVersions(6, Greeting.VERSION);

  /**
   * Between replicas. Version 7 has the bytes of version 6, and says that its speaker knows rules
   * version 2. Version 8 says the same of rules version 3, and adds the comparison of effects.
   * Version 9 says it of rules version 4, and its greetings name the generation and the process.
   */
  public static final WireVersions PEERS = new WireVersions(SUPPORTED.oldest, 9);

  /** Between the replicas of a group under rules version 2. */
  public static final WireVersions UPGRADED_PEERS = new WireVersions(7, PEERS.newest);

  /** Between replicas that know rules version 3 and compare effects. */
  public static final WireVersions THIRD_RULES = new WireVersions(8, PEERS.newest);

  /** Between the replicas of a group under rules version 4. */
  public static final WireVersions FOURTH_RULES = new WireVersions(9, PEERS.newest);

  public boolean contains(int version) {
    return version >= oldest && version <= newest;
  }

  /** A predicate for a sentence about another end whose version is not among these. */
  public String mismatch(int theirs) {
    return "speaks version "
        + theirs
        + " of the wire format, and we speak "
        + (oldest == newest ? "version " + newest : "versions " + oldest + " to " + newest)
        + (theirs < oldest ? "; upgrade it" : "; upgrade this program");
  }
}
