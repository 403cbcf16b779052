package dev.lockstep.cli.backup;

import dev.lockstep.cli.options.BuildVersion;
import dev.lockstep.config.ReplicaDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The {@code lockstep backup} command. */
@Command(
    name = "backup",
    description = {
      "Back up the group's state from one replica's folder. The replica may be running.",
      "The backup holds the newest checkpoint, the decisions after it and the"
          + " chain of views, but no keys. All certificates and the chain of"
          + " decisions are verified. A running replica first has f+1 members sign its checkpoint. 'lockstep log verify OUT' checks a backup at any time.",
      "A backup is recent if it reaches the instance at which the group was when it began. The command fails unless the backup is recent and vouched. A group that is stopped or has lost its quorum needs --no-require-recent."
    },
    sortOptions = false,
    mixinStandardHelpOptions = true,
    versionProvider = BuildVersion.class)
public final class BackupCommand implements Callable<Integer> {
  @Parameters(index = "0", paramLabel = "DIR", description = "The folder of a replica.")
  private Path folder;

  @Parameters(
      index = "1",
      paramLabel = "OUT",
      description =
          "A folder that does not exist yet. If the service uses the sorted store, it may hold an earlier backup of the group: only what has changed is copied, and that backup is replaced.")
  private Path target;

  @Option(
      names = "--allow-incomplete",
      description =
          "If the replica's data is damaged, copy it up to the damage. The backup then LACKS ACKNOWLEDGED WRITES.")
  private boolean allowsLoss;

  @Option(
      names = "--no-vouchers",
      description =
          "Do not ask the members for signatures. They need a new checkpoint, behind which 'restore --until' cannot go.")
  private boolean skipsVouchers;

  @Option(
      names = "--require-recent",
      negatable = true,
      defaultValue = "true",
      fallbackValue = "true",
      description =
          "Fail, and keep an earlier backup in OUT, unless the new one is recent. --no-require-recent allows a stale or unvouched one, as of a stopped group.")
  private boolean requiresRecent;

  @Option(
      names = "--keep",
      paramLabel = "N",
      description =
          "For scheduled jobs: make the backup in a new folder inside OUT, point OUT/latest to it, and delete all but the newest N. Always requires a recent backup, and fails if the replica has diverged.")
  private Integer keep;

  @Option(names = "--json", description = "Print one JSON object.")
  private boolean json;

  @Spec private CommandSpec spec;

  /** Made by picocli. */
  BackupCommand() {}

  @Override
  public Integer call() throws IOException {
    BackupProcedure backup =
        new BackupProcedure(
            ReplicaDirectory.openWithoutKeys(folder),
            new BackupProcedure.Choices(
                allowsLoss, skipsVouchers, requiresRecent || keep != null, json),
            spec.commandLine().getOut(),
            spec.commandLine().getErr());
    if (keep == null) {
      backup.writeTo(target);
    } else if (keep < 1) {
      throw new IOException("--keep is " + keep + " but must be at least 1");
    } else {
      backup.addTo(new BackupSeries(target), keep);
    }
    return 0;
  }
}
