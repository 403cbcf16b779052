package dev.lockstep.cli.keys;

import dev.lockstep.cli.HostConverter;
import dev.lockstep.cli.options.BuildVersion;
import dev.lockstep.cli.options.RulesOption;
import dev.lockstep.config.ClusterDirectory;
import dev.lockstep.config.Durability;
import dev.lockstep.config.KeyRing;
import dev.lockstep.config.Owner;
import dev.lockstep.config.ReleaseMark;
import dev.lockstep.protocol.view.Names;
import dev.lockstep.protocol.view.RulesVersion;
import dev.lockstep.storage.ReplicaLog;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The {@code lockstep replica-keygen} command. */
@Command(
    name = "replica-keygen",
    description = {
      "Create one replica for a future cluster, with keys that never leave this machine.",
      "The replica is written to DIR/replica-ID. Send its public.yaml to the"
          + " person who runs 'lockstep init --join', and put the resulting"
          + " cluster.yaml into DIR. The owner's manager key and client authority are written to DIR/manager-ID."
    },
    sortOptions = false,
    mixinStandardHelpOptions = true,
    versionProvider = BuildVersion.class)
public final class ReplicaKeygenCommand implements Callable<Integer> {
  private static final int MOST_PORT = 65_533;

  @Parameters(index = "0", paramLabel = "DIR", description = "The folder of the future cluster.")
  private Path directory;

  @Parameters(index = "1", paramLabel = "ID", description = "The replica's unique id, from 0.")
  private int id;

  @Option(
      names = "--host",
      required = true,
      paramLabel = "HOST",
      converter = HostConverter.class,
      description = "Name or address at which the other replicas and clients reach it.")
  private String host;

  @Option(
      names = "--base-port",
      paramLabel = "PORT",
      defaultValue = "7000",
      description =
          "The port for peers, the next for clients, the next for the admin endpoint (default:"
              + " ${DEFAULT-VALUE}).")
  private int basePort;

  @Option(
      names = "--durability",
      paramLabel = "durable|memory|async",
      defaultValue = "durable",
      description = "As for 'lockstep init' (default: ${DEFAULT-VALUE}).")
  private Durability durability;

  @Option(
      names = "--no-manager-key",
      description = "Make no manager key, for a group that its owners do not manage.")
  private boolean withoutManagerKey;

  @Option(
      names = "--organisation",
      paramLabel = "NAME",
      description = "The owner's name in a group that its owners manage (default: owner-ID).")
  private String organisation;

  @Mixin private RulesOption rules;

  @Spec private CommandSpec spec;

  /** Made by picocli. */
  ReplicaKeygenCommand() {}

  @Override
  public Integer call() throws IOException {
    if (basePort < 1 || basePort > MOST_PORT) {
      throw new ParameterException(
          spec.commandLine(), "--base-port is " + basePort + " but must be 1 to " + MOST_PORT);
    }
    Path managerFolder = Owner.folder(directory, id);
    if (!withoutManagerKey && Files.exists(managerFolder)) {
      throw new IOException(managerFolder + " exists already, and keys are never overwritten");
    }
    if (organisation != null && withoutManagerKey) {
      throw new ParameterException(
          spec.commandLine(), "--organisation cannot be combined with --no-manager-key");
    }
    rules.check();
    Path made;
    String name = organisation == null ? Owner.defaultName(id) : organisation;
    try {
      Names.checked(name, "an organisation");
      made =
          ClusterDirectory.generateReplica(
              directory, id, host, basePort, durability, ReplicaLog::create);
    } catch (IllegalArgumentException e) {
      throw new ParameterException(spec.commandLine(), e.getMessage());
    }
    if (!withoutManagerKey) {
      Owner.generateKeys(directory, id, name, made);
    }
    KeyRing ring = KeyRing.of(directory, name);
    boolean makesRing = organisation != null && !ring.exists();
    if (makesRing) {
      Owner.generateSealingKey(ring, made);
    }
    ReleaseMark.addTo(made.getParent(), RulesVersion.NEWEST);
    PrintWriter out = spec.commandLine().getOut();
    out.printf(
        "Replica %d is in %s/. Give %s to whoever runs 'lockstep init --join' or 'lockstep view', and put the"
            + " files that come back into %s/.%n",
        id, made.getParent(), made, directory);
    if (!withoutManagerKey) {
      out.printf(
          "Your manager key and client authority are in %s/. They count in a group made with '--managers members'.%n",
          managerFolder);
    }
    if (makesRing) {
      out.printf(
          "The key ring for sealed values is %s/. Back it up with 'lockstep keyring backup'.%n",
          ring.folder());
    }
    out.flush();
    return 0;
  }
}
