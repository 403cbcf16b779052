package dev.lockstep.simulator.plan;

import dev.lockstep.protocol.view.View;
import dev.lockstep.simulator.adversary.catalogue.AdversaryNames;
import dev.lockstep.simulator.adversary.client.ClientBadTags;
import dev.lockstep.simulator.adversary.follower.FaultyContact;

/**
 * What the command line prescribes instead of leaving it to the seed. Null means: draw it.
 *
 * @param replicas number of replicas
 * @param tolerate number of faults that the group tolerates
 * @param window number of open instances
 * @param adversary the one adversary to use ({@code none} for no Byzantine replica and client)
 * @param fault the one fault class to use ({@code none} for a quiet environment); without {@code
 *     adversary} there are no Byzantine replicas then
 * @param small draw small, fast runs
 * @param changes a manager changes the group
 * @param bundles clients make many calls at a time, and send them together
 * @param geo groups span the world, and use the options that are meant for that
 * @param store the service has rolling checkpoints, or the interval between checkpoints grows
 * @param leases the group tolerates only crashes, its leader has leases, and clocks drift
 * @param contacts clients call through contacts, in groups that suit them
 * @param access the group has organisations and an access policy, which a manager changes too
 */
public record Restrictions(
    Integer replicas,
    Integer tolerate,
    View.Mode mode,
    Integer window,
    String adversary,
    String fault,
    boolean small,
    boolean changes,
    boolean bundles,
    boolean geo,
    boolean store,
    boolean leases,
    boolean contacts,
    boolean access) {

  /** In {@link #adversary} and {@link #fault}: none at all. */
  public static final String NONE = "none";

  private static final Restrictions FREE =
      new Restrictions(
          null, null, null, null, null, null, false, false, false, false, false, false, false,
          false);

  public Restrictions {
    if (leases && mode == View.Mode.BYZANTINE) {
      throw new IllegalArgumentException("only crash mode has leases");
    }
    mode = leases ? View.Mode.CRASH : mode;
    changes |= access;
    contacts |= FaultyContact.NAME.equals(adversary) || ClientBadTags.NAME.equals(adversary);
    if (fault != null && !fault.equals(NONE) && Fault.byLabelOrNull(fault) == null) {
      throw new IllegalArgumentException("there is no fault named " + fault);
    }
    if (adversary != null && !adversary.equals(NONE)) {
      if (!AdversaryNames.all().contains(adversary)) {
        throw new IllegalArgumentException("there is no adversary named " + adversary);
      }
      if (mode == View.Mode.CRASH) {
        throw new IllegalArgumentException("crash mode has no adversaries");
      }
    }
  }

  public static Restrictions free() {
    return FREE;
  }

  public static Restrictions smallRuns() {
    return new Restrictions(
        null, null, null, null, null, null, true, false, false, false, false, false, false, false);
  }

  public Restrictions withAdversary(String name) {
    return new Restrictions(
        replicas, tolerate, mode, window, name, fault, small, changes, bundles, geo, store, leases,
        contacts, access);
  }

  public Restrictions withFault(String name) {
    return new Restrictions(
        replicas, tolerate, mode, window, adversary, name, small, changes, bundles, geo, store,
        leases, contacts, access);
  }

  public Restrictions withMode(View.Mode newMode) {
    return new Restrictions(
        replicas, tolerate, newMode, window, adversary, fault, small, changes, bundles, geo, store,
        leases, contacts, access);
  }

  public Restrictions withWindow(int newWindow) {
    return new Restrictions(
        replicas, tolerate, mode, newWindow, adversary, fault, small, changes, bundles, geo, store,
        leases, contacts, access);
  }

  public Restrictions withReplicas(int number, int faults) {
    return new Restrictions(
        number, faults, mode, window, adversary, fault, small, changes, bundles, geo, store, leases,
        contacts, access);
  }

  public Restrictions withChanges() {
    return new Restrictions(
        replicas, tolerate, mode, window, adversary, fault, small, true, bundles, geo, store,
        leases, contacts, access);
  }

  public Restrictions withBundles() {
    return new Restrictions(
        replicas, tolerate, mode, window, adversary, fault, small, changes, true, geo, store,
        leases, contacts, access);
  }

  public Restrictions withGeo() {
    return new Restrictions(
        replicas, tolerate, mode, window, adversary, fault, small, changes, bundles, true, store,
        leases, contacts, access);
  }

  public Restrictions withStore() {
    return new Restrictions(
        replicas, tolerate, mode, window, adversary, fault, small, changes, bundles, geo, true,
        leases, contacts, access);
  }

  public Restrictions withLeases() {
    return new Restrictions(
        replicas, tolerate, mode, window, adversary, fault, small, changes, bundles, geo, store,
        true, contacts, access);
  }

  public Restrictions withContacts() {
    return new Restrictions(
        replicas, tolerate, mode, window, adversary, fault, small, changes, bundles, geo, store,
        leases, true, access);
  }

  public Restrictions withAccess() {
    return new Restrictions(
        replicas, tolerate, mode, window, adversary, fault, small, changes, bundles, geo, store,
        leases, contacts, true);
  }

  /** As options of {@code ./lockstep sim}, with a leading space if there are any. */
  public String options() {
    StringBuilder out = new StringBuilder();
    if (small) {
      out.append(" --small");
    }
    if (access) {
      out.append(" --access");
    } else if (changes) {
      out.append(" --changes");
    }
    if (bundles) {
      out.append(" --bundles");
    }
    if (geo) {
      out.append(" --geo");
    }
    if (store) {
      out.append(" --store");
    }
    if (leases) {
      out.append(" --leases");
    }
    if (contacts) {
      out.append(" --contacts");
    }
    if (replicas != null) {
      out.append(" --replicas ").append(replicas);
    }
    if (tolerate != null) {
      out.append(" --faults ").append(tolerate);
    }
    if (mode != null && !leases) {
      out.append(" --mode ").append(mode == View.Mode.BYZANTINE ? "bft" : "cft");
    }
    if (window != null) {
      out.append(" --window ").append(window);
    }
    if (adversary != null) {
      out.append(" --adversary ").append(adversary);
    }
    if (fault != null) {
      out.append(" --fault ").append(fault);
    }
    return out.toString();
  }
}
