package dev.lockstep.cli.backup;

import dev.lockstep.config.ClusterDirectory;
import dev.lockstep.config.ViewProofs;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.ledger.ProvenViews;
import dev.lockstep.protocol.view.Domains;
import dev.lockstep.protocol.view.View;
import dev.lockstep.storage.CheckpointReader;
import dev.lockstep.storage.CheckpointStore;
import dev.lockstep.storage.Vouchers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * Whose word the state in a backup rests on.
 *
 * @param members who have signed its checkpoint; none if it has no checkpoint, or was only compared
 * @param sentence says so to an operator
 */
@NullMarked
record Provenance(boolean isVouched, List<Integer> members, String sentence) {
  private static final String RISK =
      "If its replica was faulty, that replica has chosen the whole state.";

  /**
   * Checks a backup with the keys of the folder into which it is restored, and none that it brings
   * itself.
   */
  static Provenance of(Backup backup, ClusterDirectory trusted) throws IOException {
    List<Domains.Restored> claimed = backup.cluster().restored();
    List<Domains.Restored> known = trusted.cluster().restored();
    if (followsUnknownRestore(backup, trusted)) {
      return nobody(
          "it names an earlier restore, with members that "
              + trusted.clusterFile()
              + " does not confirm");
    }
    ProvenViews views = ViewProofs.of(trusted.cluster().withRestored(claimed));
    if (claimed.equals(known)) {
      views.extend(trusted.views().chain());
    }
    return of(backup.path(), backup.instance(), views.extend(backup.views().chain()));
  }

  /** No earlier member has certified the view that such a restore has made. */
  static boolean followsUnknownRestore(Backup backup, ClusterDirectory trusted) {
    return backup.cluster().restored().stream()
        .anyMatch(each -> each.view() != null && !trusted.cluster().restored().contains(each));
  }

  /** The decisions in the backup, up to the last one, must be verified with the same keys. */
  static Provenance of(Path backup, long last, ProvenViews views) throws IOException {
    Path state = backup.resolve(Backup.STATE);
    try (CheckpointReader checkpoint =
        CheckpointStore.readNewest(state, views.domains().founding())) {
      if (checkpoint == null) {
        return new Provenance(
            true,
            List.of(),
            "It holds only decisions of the group, from the first on, and so needs no vouchers.");
      }
      long instance = checkpoint.manifest().instance();
      Optional<Vouchers> vouchers = Vouchers.read(state);
      if (vouchers.isEmpty() && !Files.exists(state.resolve(Vouchers.FILE))) {
        return nobody("its checkpoint has no signatures");
      }
      Digest hash = checkpoint.manifest().stateHash();
      List<Integer> members =
          vouchers
              .filter(each -> each.instance() == instance)
              .map(each -> each.signers(hash, views))
              .orElse(List.of());
      if (!Vouchers.suffice(members, views.at(instance))) {
        throw new IOException(
            "the checkpoint at instance "
                + instance
                + " is not the one that the members have signed; use a backup of another replica");
      }
      View view = views.at(last);
      if (!Vouchers.suffice(members, view)) {
        return nobody(
            "its checkpoint is signed by %s, and it takes %d members of view %d"
                .formatted(members, view.faults() + 1, view.id()));
      }
      members = Vouchers.membersAmong(members, view);
      return new Provenance(true, members, "Members " + members + " vouch for its checkpoint.");
    }
  }

  /**
   * The key {@code vouched}, on which scripts rely. Old signatures still prove a checkpoint to a
   * restore, but must not let the backup of a dead replica pass.
   */
  boolean passes(boolean isRecent) {
    return isVouched && (isRecent || members.isEmpty());
  }

  /** A backup can end wherever its forger likes, for example before the group had other members. */
  Optional<String> doubt(View last, View newest) {
    boolean isSameGroup =
        newest.faults() <= last.faults()
            && last.members().stream().allMatch(each -> newest.contains(each.replica()));
    return !isVouched || isSameGroup || Vouchers.suffice(members, newest)
        ? Optional.empty()
        : Optional.of(
            "WARNING: the backup ends in view %d, and rests on the keys of that view. View %d has other members, or tolerates more faults. Use it only if you trust where it was kept."
                .formatted(last.id(), newest.id()));
  }

  static Provenance nobody(String reason) {
    return new Provenance(
        false, List.of(), "WARNING: nobody vouches for this backup: " + reason + ". " + RISK);
  }
}
