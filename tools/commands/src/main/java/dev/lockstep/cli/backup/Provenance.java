package dev.lockstep.cli.backup;

import dev.lockstep.config.ClusterDirectory;
import dev.lockstep.config.ViewProofs;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.ledger.ProvenViews;
import dev.lockstep.protocol.view.Domains;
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
 * @param members who stand for its checkpoint; none if it has no checkpoint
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
    if (claimed.stream().anyMatch(each -> each.view() != null && !known.contains(each))) {
      return nobody(
          "it names an earlier restore, with members that "
              + trusted.clusterFile()
              + " does not confirm");
    }
    ProvenViews views = ViewProofs.of(trusted.cluster().withRestored(claimed));
    if (claimed.equals(known)) {
      views.extend(trusted.views().chain());
    }
    return of(backup.path(), views.extend(backup.views().chain()));
  }

  /** The decisions in the backup must be verified with the same keys. */
  static Provenance of(Path backup, ProvenViews views) throws IOException {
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
      if (members.size() <= views.at(instance).faults()) {
        throw new IOException(
            "the checkpoint at instance "
                + instance
                + " is not the one that the members have signed; use a backup of another replica");
      }
      return new Provenance(true, members, "Members " + members + " vouch for its checkpoint.");
    }
  }

  static Provenance nobody(String reason) {
    return new Provenance(
        false, List.of(), "WARNING: nobody vouches for this backup: " + reason + ". " + RISK);
  }
}
