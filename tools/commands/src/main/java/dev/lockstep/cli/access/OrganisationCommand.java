package dev.lockstep.cli.access;

import dev.lockstep.cli.CommandFailure;
import dev.lockstep.cli.Text;
import dev.lockstep.cli.options.BuildVersion;
import dev.lockstep.cli.options.ClusterArgument;
import dev.lockstep.config.ClusterDirectory;
import dev.lockstep.config.Organisations;
import dev.lockstep.crypto.ClientAuthority;
import dev.lockstep.crypto.ClientKey;
import dev.lockstep.crypto.ClusterTrust;
import dev.lockstep.crypto.Pem;
import dev.lockstep.protocol.view.Access;
import dev.lockstep.protocol.view.Names;
import dev.lockstep.protocol.view.Organisation;
import dev.lockstep.protocol.view.View;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The {@code lockstep organisation} command. */
@Command(
    name = "organisation",
    description = {
      "Admit, change or remove an organisation.",
      "One that runs replicas comes and goes with them, through 'lockstep view'. A change needs the managers' approval."
    },
    sortOptions = false,
    mixinStandardHelpOptions = true,
    versionProvider = BuildVersion.class)
@NullMarked
public final class OrganisationCommand implements Callable<Integer> {
  @Mixin private ClusterArgument folder;

  @Parameters(index = "1", paramLabel = "NAME", description = "The organisation.")
  private String name;

  @Option(
      names = "--authority",
      paramLabel = "FILE",
      description =
          "The certificate of a client authority for it, from 'lockstep client-authority'. A new organisation needs one.")
  private @Nullable Path authority;

  @Option(
      names = "--roles",
      paramLabel = "ROLE",
      split = ",",
      description =
          "All roles that its clients can hold, or 'all' or 'none' (default for a new one: writer,reader,monitor).")
  private @Nullable List<String> roles;

  @Option(names = "--remove", description = "Remove it, with all of its clients.")
  private boolean removes;

  @Mixin private AccessEditor editor;

  @Spec private CommandSpec spec;

  /** Made by picocli. */
  OrganisationCommand() {}

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (removes == (authority != null || roles != null)) {
      throw new ParameterException(
          spec.commandLine(), "give --authority or --roles, or else --remove");
    }
    ClusterDirectory directory = folder.open();
    X509Certificate certificate = authority == null ? null : read(authority, directory.view());
    PrintWriter out = spec.commandLine().getOut();
    editor
        .change(directory, access -> edit(access, certificate))
        .ifPresent(now -> AccessText.organisations(now).forEach(out::println));
    out.flush();
    return 0;
  }

  private static X509Certificate read(Path file, View view) throws IOException {
    X509Certificate certificate = Pem.readCertificate(file);
    if (certificate.getBasicConstraints() < 0
        || ClientKey.ofEncoded(ClientAuthority.inView(certificate).key()).isEmpty()) {
      throw new IOException(
          file
              + " is not the certificate of a client authority; 'lockstep client-authority' makes one");
    } else if (view.revokedIdentities().contains(ClusterTrust.identity(certificate).bytes())) {
      throw new IOException(
          file
              + " is an authority that the group has revoked; 'lockstep client-authority' makes a new one");
    }
    return certificate;
  }

  private Access edit(Access access, @Nullable X509Certificate certificate) {
    if (access.organisations().isEmpty()) {
      throw new CommandFailure(
          "this group cannot tell whose a client is, so it has no organisations");
    } else if (access.organisation(name).isEmpty() && certificate == null) {
      throw new CommandFailure(
          "the group has no organisation "
              + Text.printable(name)
              + (removes ? "" : "; --authority admits it"));
    }
    Organisation named = Organisations.named(access, name);
    if (removes && !named.replicas().isEmpty()) {
      throw new CommandFailure(
          name
              + " runs replicas "
              + named.replicas()
              + "; remove or replace those with 'lockstep view'");
    } else if (removes) {
      return access.without(name);
    }
    if (roles != null) {
      named =
          named.withRoles(
              roles.stream()
                  .map(String::strip)
                  .filter(each -> !each.equals("none"))
                  .map(each -> each.equals("all") ? Names.ALL : each)
                  .toList());
    }
    return access.with(certificate == null ? named : Organisations.with(named, certificate));
  }
}
