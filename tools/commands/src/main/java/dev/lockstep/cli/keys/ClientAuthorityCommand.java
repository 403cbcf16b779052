package dev.lockstep.cli.keys;

import dev.lockstep.cli.CommandFailure;
import dev.lockstep.cli.access.AccessEditor;
import dev.lockstep.cli.options.BuildVersion;
import dev.lockstep.cli.options.ClusterArgument;
import dev.lockstep.config.Authorities;
import dev.lockstep.config.ClusterDirectory;
import dev.lockstep.config.Organisations;
import dev.lockstep.config.Owner;
import dev.lockstep.crypto.ClientAuthority;
import dev.lockstep.launch.GroupException;
import dev.lockstep.protocol.view.Access;
import dev.lockstep.protocol.view.Organisation;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The {@code lockstep client-authority} command. */
@Command(
    name = "client-authority",
    description = {
      "Give your organisation a new client authority, or drop its old ones.",
      "The group must run, and its managers approve. In a group without organisations, copy"
          + " DIR/cluster.yaml to all replicas afterwards, and restart them one at a time."
    },
    sortOptions = false,
    mixinStandardHelpOptions = true,
    versionProvider = BuildVersion.class)
public final class ClientAuthorityCommand implements Callable<Integer> {
  @Mixin private ClusterArgument folder;

  @Option(
      names = "--only",
      description = "Remove all of its authorities but the newest in DIR, instead of adding one.")
  private boolean only;

  @Option(
      names = "--organisation",
      paramLabel = "NAME",
      description = "Its name, if no key in DIR tells it.")
  private String organisation;

  @Mixin private AccessEditor editor;

  @Spec private CommandSpec spec;

  /** Made by picocli. */
  ClientAuthorityCommand() {}

  @Override
  public Integer call() throws IOException, InterruptedException {
    ClusterDirectory cluster = folder.open();
    PrintWriter out = spec.commandLine().getOut();
    if (!Organisations.areIn(cluster.view())) {
      if (only) {
        cluster.endOtherAuthorities();
      } else {
        generate(cluster, out);
      }
      out.printf(
          "Copy %s to all machines, and restart the replicas one after the other.%n",
          cluster.clusterFile());
    } else if (only) {
      dropOthers(cluster, out);
    } else {
      add(cluster, out);
    }
    out.flush();
    return 0;
  }

  /** Returns the folder of the new one. */
  private static Path generate(ClusterDirectory cluster, PrintWriter out) throws IOException {
    Path before = cluster.renewAuthority();
    Path made = before.resolveSibling("authority");
    out.printf(
            "The new authority is in %s/%s.%n",
            made, Files.exists(before) ? ", the previous one in " + before + "/" : "")
        .flush();
    return made;
  }

  private void add(ClusterDirectory cluster, PrintWriter out)
      throws IOException, InterruptedException {
    String name = organisation == null ? ownName(cluster) : organisation;
    Path made = generate(cluster, out);
    String next =
        "'lockstep organisation DIR "
            + name
            + " --authority "
            + made.resolve("certificate.pem")
            + "'";
    if (cluster.view().access().orElseThrow().organisation(name).isEmpty()) {
      out.printf("Give its certificate.pem to a member, who admits you with %s.%n", next);
      return;
    }
    X509Certificate certificate = Authorities.certificate(made);
    try {
      editor.change(
          folder.open(),
          access ->
              access.with(Organisations.with(Organisations.named(access, name), certificate)));
    } catch (GroupException e) {
      throw new GroupException(
          e.getMessage()
              + ". Finish with "
              + next
              + ". If no client can connect, first give all replicas this cluster.yaml and restart them");
    }
  }

  /** By an authority here, by a replica here, or as the only one. */
  private static String ownName(ClusterDirectory cluster) throws IOException {
    Access access = cluster.view().access().orElseThrow();
    List<Organisation> found =
        new ArrayList<>(access.organisations().size() == 1 ? access.organisations() : List.of());
    for (Path each : Authorities.folders(cluster.path())) {
      Organisations.of(cluster.view(), Authorities.certificate(each)).ifPresent(found::add);
    }
    cluster.group().stream()
        .filter(member -> Files.isDirectory(Owner.folder(cluster.path(), member.id())))
        .forEach(member -> access.ownerOf(member.id()).ifPresent(found::add));
    return found.stream()
        .findFirst()
        .orElseThrow(() ->
            new IOException(
                "no key in " + cluster.path() + " tells whose it is; give --organisation NAME"))
        .name();
  }

  private void dropOthers(ClusterDirectory cluster, PrintWriter out)
      throws IOException, InterruptedException {
    Authorities.Found kept = Authorities.find(cluster, organisation);
    Organisation own = kept.organisation();
    if (own == null || !kept.folder().equals(Authorities.folders(cluster.path()).get(0))) {
      throw new CommandFailure(
          "the newest authority in "
              + cluster.path()
              + " is not in force; 'lockstep organisation' adds it");
    }
    List<Organisation.Authority> newest = List.of(ClientAuthority.inView(kept.certificate()));
    own.authorities().stream()
        .filter(each -> !newest.contains(each))
        .forEach(each ->
            out.printf("%s drops its authority %s.%n", own.name(), Organisations.identity(each)));
    editor.change(
        cluster,
        access -> access.with(Organisations.named(access, own.name()).withAuthorities(newest)));
  }
}
