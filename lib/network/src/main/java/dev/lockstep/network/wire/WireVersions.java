package dev.lockstep.network.wire;

import dev.lockstep.protocol.view.RulesVersion;
import dev.lockstep.protocol.view.View;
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
   * Each later version of the rules takes the next number.
   */
  public static final WireVersions PEERS =
      new WireVersions(SUPPORTED.oldest, ofRules(RulesVersion.NEWEST));

  /** Between replicas that know rules version 3 and compare effects. */
  public static final WireVersions THIRD_RULES = new WireVersions(8, PEERS.newest);

  /** Between the replicas of a group under rules version 4. */
  public static final WireVersions FOURTH_RULES = new WireVersions(9, PEERS.newest);

  /**
   * The versions of the replicas that know a view's rules. Another replica could take a state from
   * after the switch, and then execute under the wrong rules.
   */
  public static WireVersions knowing(View view) {
    return new WireVersions(Math.max(PEERS.oldest, ofRules(view.rulesVersion())), PEERS.newest);
  }

  private static int ofRules(int rulesVersion) {
    return 5 + rulesVersion;
  }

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
