package dev.lockstep.cli.secret;

import dev.lockstep.apps.secret.Protection;
import dev.lockstep.apps.secret.SecretInfo;
import dev.lockstep.apps.secret.SecretRule;
import dev.lockstep.cli.cluster.Loss;
import dev.lockstep.launch.GroupSession;
import dev.lockstep.protocol.view.ViewChange;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * What a step from one view to another does to secrets. What was so before the step is not its
 * fault.
 */
@NullMarked
record Dangers(ViewChange before, ViewChange after, boolean isRestore) {
  private static final String RECOVER =
      "restore a newer backup, or get its value with 'lockstep secret recover'";

  boolean arePossible() {
    return !members(after).containsAll(members(before))
        || after.faults() > before.faults()
        || !before.revokedIdentities().containsAll(after.revokedIdentities());
  }

  private static List<Integer> members(ViewChange view) {
    return GroupSession.ids(view.members());
  }

  List<Loss> to(List<Protection> secrets) {
    return secrets.stream().flatMap(each -> to(each).stream()).toList();
  }

  private Optional<Loss> to(Protection protection) {
    SecretInfo secret = protection.info();
    int had = secret.sharesAmong(members(before));
    int keeps = secret.sharesAmong(members(after));
    int needs = secret.threshold() + (isRestore ? 0 : after.faults());
    boolean raisesFaults = after.faults() > before.faults();
    if (had < secret.threshold()) {
      return Optional.empty();
    } else if (raisesFaults && !protection.withstands(after.faults())) {
      return exposure(protection);
    } else if ((keeps < had || raisesFaults) && keeps < needs) {
      return loss(
          secret,
          "would keep %d shares, and needs %d%s"
              .formatted(keeps, needs, isRestore ? "" : " to outlast faults"),
          had < before.members().size()
              ? "have the owners run 'lockstep secret reshare'"
              : "change fewer members at once, add one and reshare, or have an owner lower the threshold with 'lockstep secret reshare NAME --threshold N'");
    } else if (secret.hasOwnerOutside(before.revokedIdentities())
        && !secret.hasOwnerOutside(after.revokedIdentities())) {
      return loss(
          secret,
          "would have no owner that is not revoked",
          "give it another with 'lockstep secret grant --owner' or 'lockstep secret promote'");
    }
    return Optional.empty();
  }

  private Optional<Loss> exposure(Protection protection) {
    int faults = after.faults();
    String danger =
        protection.lowestThreshold() <= faults
            ? "could be read by f = " + faults + " replicas"
            : "may have a value that once had a threshold of " + faults + " or less";
    String upgrade =
        !SecretRule.LATER_OPERATIONS.holdsUnder(before.serviceVersion())
            ? "run 'lockstep upgrade', and "
            : "";
    String reshare =
        protection.info().threshold() <= faults
            ? "run 'lockstep secret reshare --threshold " + (faults + 1) + "' and then "
            : "";
    return loss(
        protection.info(),
        danger,
        upgrade
            + "have an owner "
            + reshare
            + "put a new value with --new-value, because logs and backups keep the earlier shares");
  }

  private Optional<Loss> loss(SecretInfo secret, String danger, String remedy) {
    return Optional.of(
        new Loss(
            secret.name(),
            "the secret '" + secret.name() + "' " + danger,
            isRestore ? RECOVER : remedy));
  }
}
