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
  /** Between clients and replicas. */
  public static final WireVersions SUPPORTED = new WireVersions(Greeting.VERSION, Greeting.VERSION);

  /**
   * Between replicas, from release 0.6 on. Each version of the rules takes the next number, so that
   * a replica says which ones it knows.
   */
  public static final WireVersions PEERS =
      new WireVersions(Greeting.ORIGIN_VERSION, ofRules(RulesVersion.NEWEST));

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
