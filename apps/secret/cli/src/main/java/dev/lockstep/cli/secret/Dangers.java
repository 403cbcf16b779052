package dev.lockstep.cli.secret;

import dev.lockstep.apps.secret.SecretInfo;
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

  List<Loss> to(List<SecretInfo> secrets) {
    return secrets.stream().flatMap(each -> to(each).stream()).toList();
  }

  private Optional<Loss> to(SecretInfo secret) {
    int had = secret.sharesAmong(members(before));
    int keeps = secret.sharesAmong(members(after));
    int needs = secret.threshold() + (isRestore ? 0 : after.faults());
    boolean raisesFaults = after.faults() > before.faults();
    if (had < secret.threshold()) {
      return Optional.empty();
    } else if (raisesFaults && secret.threshold() <= after.faults()) {
      return loss(
          secret,
          "could be read by f = " + after.faults() + " replicas",
          "have the owners run 'lockstep secret reshare --threshold "
              + (after.faults() + 1)
              + "' and then change the value, because logs and backups keep its earlier shares");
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

  private Optional<Loss> loss(SecretInfo secret, String danger, String remedy) {
    return Optional.of(
        new Loss(
            secret.name(),
            "the secret '" + secret.name() + "' " + danger,
            isRestore ? RECOVER : remedy));
  }
}
