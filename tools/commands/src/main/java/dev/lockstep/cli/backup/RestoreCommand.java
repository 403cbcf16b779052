package dev.lockstep.cli.backup;

import dev.lockstep.cli.cluster.Loss;
import dev.lockstep.cli.options.BuildVersion;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The {@code lockstep restore} command. */
@Command(
    name = "restore",
    description = {
      "Restore a stopped group from a backup.",
      "THIS DISCARDS everything decided after the backup, including acknowledged"
          + " writes. Stop all replicas and restore the same backup on each before you"
          + " start any: a replica with its old data can split the group. A group that"
          + " lost at most f disks needs no restore, only a restart.",
      "The restore adds a new generation to cluster.yaml, in which the discarded"
          + " history's signatures are invalid. Copy the new file to every machine and"
          + " client, and restore there with the --join option that this command prints. The backup's certificates and vouchers are verified with the keys in DIR.",
      "The group continues with the members, managers, limits and revocations of the newest view in"
          + " DIR/views, also when the backup is older than that view.",
      "Data folders must be new or absent, unless --set-aside is given. If the command is interrupted, run it again. Until then, a replica that lacks the restored state does not start."
    },
    sortOptions = false,
    mixinStandardHelpOptions = true,
    versionProvider = BuildVersion.class)
public final class RestoreCommand implements Callable<Integer> {
  @Parameters(
      index = "0",
      paramLabel = "OUT",
      description = "The folder that 'lockstep backup' wrote.")
  private Path backup;

  @Parameters(
      index = "1",
      paramLabel = "DIR",
      description = "The folder of the cluster; all replicas whose folders are in it are restored.")
  private Path directory;

  @Option(
      names = "--forget-later-decisions",
      description =
          "Perform the restore. Without this option the command is a dry run that exits with 2.")
  private boolean confirmed;

  @Option(
      names = "--dry-run",
      description = "Check everything, change nothing, and exit with 0 if the restore can begin.")
  private boolean isDryRun;

  @Option(
      names = "--set-aside",
      description =
          "Restore replicas that still have data. It is kept in their data folders, as before-restore-N.")
  private boolean setsAside;

  @Option(
      names = "--survivors",
      paramLabel = "BACKUP",
      split = ",",
      description =
          "After a lost quorum: the backups of the other surviving replicas. The furthest backup gives the state, and the writes that f+1 have voted for are kept too. Give it on every machine.")
  private List<Path> survivors = new ArrayList<>();

  @Option(
      names = "--until",
      paramLabel = "INSTANCE",
      description =
          "Also discard the decisions and votes after this instance, for example to get rid of a command that never ends. Give it on every machine.")
  private Long until;

  @Option(
      names = "--compare-with",
      paramLabel = "BACKUP",
      description =
          "For a backup without vouchers: check that this backup of another replica holds the same state. Give f of them.")
  private List<Path> others = new ArrayList<>();

  @Option(
      names = "--accept-unvouched",
      description =
          "Restore a backup for which nobody vouches. If its replica was faulty, that replica has chosen the whole state.")
  private boolean acceptsUnvouched;

  @Option(
      names = "--trust",
      paramLabel = "BACKUP",
      split = ",",
      description =
          "After a lost quorum: keep the writes for which only this backup has a vote. It is the restored one, or one of --survivors. If its replica was faulty, it may have made them up. Give it on every machine.")
  private List<Path> trusted = new ArrayList<>();

  @Option(
      names = "--forget-later-revocations",
      description =
          "Restore although DIR/revoked-clients is lost or out of date. Clients that their organisations have revoked since the backup get their rights back, unless --revoke names them.")
  private boolean forgetsRevocations;

  @Mixin private RestoreOptions changes;

  @Option(
      names = "--join",
      paramLabel = "CODE",
      description = "Join the restore that another machine has begun, and that printed this code.")
  private String joinCode;

  @Option(
      names = "--new-generation",
      description = "Begin a new restore, although cluster.yaml names one that could be joined.")
  private boolean newGeneration;

  @Option(names = "--accept-loss", description = "Give up every secret that the restore endangers.")
  private boolean acceptsLoss;

  @Option(names = "--give-up", paramLabel = "NAME", split = ",", description = Loss.HELP)
  private List<String> givenUp = new ArrayList<>();

  @Spec private CommandSpec spec;

  /** Made by picocli. */
  RestoreCommand() {}

  @Override
  public Integer call() throws IOException {
    if (joinCode != null && newGeneration) {
      throw new IOException("--join cannot be combined with --new-generation");
    }
    return new RestoreProcedure(
            backup,
            directory,
            until,
            joinCode,
            changes,
            new RestoreProcedure.Choices(
                confirmed,
                isDryRun,
                setsAside,
                newGeneration,
                survivors,
                others,
                acceptsUnvouched,
                trusted,
                forgetsRevocations,
                acceptsLoss,
                givenUp),
            spec.commandLine().getOut(),
            spec.commandLine().getErr())
        .run();
  }
}
