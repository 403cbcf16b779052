package dev.lockstep.cli.cluster;

import dev.lockstep.cli.CommandFailure;
import dev.lockstep.cli.backup.Backup;
import dev.lockstep.config.ClusterConfig;
import dev.lockstep.config.ServiceRecord;
import dev.lockstep.replica.HistoryReplay;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * The code of replicas on other machines, which the operator has given to their supervisors. The
 * roll stops at the first replica that shows code which was not tried.
 *
 * @param tried the fingerprint of the code that has passed its trial
 */
@NullMarked
record ForeignDeployment(Optional<String> tried, boolean acceptsAny)
    implements SupervisedRoll.Deployment {
  /** Throws unless the chosen code passes its trial on a backup of this group. */
  static ForeignDeployment tryOn(
      Path backup,
      ClusterConfig cluster,
      ServiceOptions options,
      TrialOption trial,
      PrintWriter out)
      throws IOException, InterruptedException {
    if (!Backup.isIn(backup)) {
      throw new IOException(backup + " holds no backup");
    }
    Backup.requireComplete(backup);
    HistoryReplay history = HistoryReplay.of(backup);
    if (!history.cluster().id().equals(cluster.id())) {
      throw new IOException(backup + " holds a backup of another group");
    }
    ChosenService chosen =
        options.chooseFor(
            ServiceRecord.read(history.data())
                .orElseThrow(() ->
                    new IOException(
                        backup
                            + " has no record of a service that can be tried; leave --backup out")));
    chosen.requireLoadable();
    trial.requireOnBackup(backup, chosen, out);
    return new ForeignDeployment(
        chosen.isOwn() ? Optional.of(chosen.fingerprint()) : Optional.empty(), trial.skips());
  }

  @Override
  public void require(int replica, String before, String now) {
    if (!acceptsAny && !now.equals(tried.orElse(before.isEmpty() ? now : before))) {
      throw new CommandFailure(
          "replica %d runs the service code %s, which was not tried; give that code with --classpath and --backup, or give --no-replay. The others were left alone"
              .formatted(replica, now));
    }
  }
}
