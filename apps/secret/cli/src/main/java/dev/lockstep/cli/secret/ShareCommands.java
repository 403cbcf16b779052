package dev.lockstep.cli.secret;

import dev.lockstep.apps.secret.Protection;
import dev.lockstep.apps.secret.SecretClient;
import dev.lockstep.apps.secret.SecretException;
import dev.lockstep.apps.secret.SecretInfo;
import dev.lockstep.cli.ClientFolders;
import dev.lockstep.cli.CommandFailure;
import dev.lockstep.cli.Json;
import dev.lockstep.cli.options.ClientNames;
import dev.lockstep.client.ServiceProxy;
import dev.lockstep.config.Clients;
import dev.lockstep.protocol.bytes.Bytes;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands that keep secrets alive while the members change. */
@NullMarked
final class ShareCommands {
  private ShareCommands() {}

  static String describeWrite(SecretInfo info, ServiceProxy proxy) {
    int members = proxy.view().size();
    return "Wrote version %d of %s; %d of %d members have a share%s."
        .formatted(
            info.version(),
            info.name(),
            info.holders().size(),
            members,
            info.holders().size() < members
                ? ", so run 'lockstep secret reshare' when all are up"
                : "");
  }

  @Command(
      name = "status",
      description = {
        "Show how many more members each secret can lose.",
        "The exit code is 1 if a secret should be shared again, needs a new value or has no usable owner, or reads wait for 'resume'."
      })
  static final class Status extends StoreCommand {
    @Option(names = "--json", description = JSON)
    private boolean json;

    @Override
    void run(SecretClient secrets, ServiceProxy proxy, PrintWriter out) throws IOException {
      List<Protection> protections = secrets.protections();
      List<SecretInfo> infos = protections.stream().map(Protection::info).toList();
      int faults = proxy.view().faults();
      int tolerated = Math.max(1, faults);
      Set<String> exposed = names(protections, each -> each.lowestThreshold() <= tolerated);
      Set<String> doubtful =
          names(
              protections,
              each -> each.lowestThreshold() > tolerated && !each.withstands(tolerated));
      List<Shown.Secret> all =
          infos.stream().map(info -> Shown.secret(info, proxy.view())).toList();
      List<Bytes> unusable = new ArrayList<>(proxy.view().revokedIdentities());
      Clients.shutOut(
              ClientFolders.open(directory()).clusterFile().toAbsolutePath().resolveSibling(""))
          .forEach(each -> unusable.add(each.bytes()));
      Set<String> stranded =
          infos.stream()
              .filter(info -> !info.hasOwnerOutside(unusable))
              .map(SecretInfo::name)
              .collect(Collectors.toCollection(TreeSet::new));
      if (json) {
        Json.print(
            out,
            Json.fields(
                "secrets",
                all,
                "without_usable_owner",
                stranded,
                "exposed",
                exposed,
                "possibly_exposed",
                doubtful));
      } else if (all.isEmpty()) {
        out.println("There are no secrets.");
      } else {
        all.forEach(each ->
            out.println(
                describe(each, faults, exposed.contains(each.name()))
                    + (doubtful.contains(each.name())
                        ? "; f replicas MAY read it, unless its value is new"
                        : "")
                    + (stranded.contains(each.name()) ? "; NO USABLE OWNER" : "")));
      }
      if (secrets.pendingResumption().isPresent()) {
        throw new CommandFailure(
            "the group was restored; its managers check 'lockstep secret list', and run 'lockstep secret resume'");
      }
      if (!stranded.isEmpty()) {
        throw new CommandFailure(
            "%d of %d secrets have only revoked or expired owners; renew one, or have the managers run 'lockstep secret promote' or 'lockstep secret discard'"
                .formatted(stranded.size(), all.size()));
      }
      if (all.stream().anyMatch(each -> each.spare() < 0)) {
        throw new CommandFailure(
            "some secrets are lost; try 'lockstep secret recover' with a backup, and then write them again or delete them");
      }
      if (!exposed.isEmpty()) {
        throw new CommandFailure(
            "%d of %d values have been shared with too low a threshold, and logs and backups keep those shares; their owners put a new value with --new-value"
                .formatted(exposed.size(), all.size()));
      }
      long stale = all.stream().filter(Shown.Secret::stale).count();
      if (stale > 0) {
        throw new CommandFailure(
            "%d of %d secrets are not shared among the present members; their owners run 'lockstep secret reshare'"
                .formatted(stale, all.size()));
      }
    }

    private static Set<String> names(List<Protection> all, Predicate<Protection> wanted) {
      return all.stream()
          .filter(wanted)
          .map(each -> each.info().name())
          .collect(Collectors.toCollection(TreeSet::new));
    }

    private static String describe(Shown.Secret secret, int faults, boolean isExposed) {
      return "%s: %d shares, of which %d give the value; %s%s%s"
          .formatted(
              secret.name(),
              secret.shares(),
              secret.threshold(),
              secret.spare() < 0 ? "LOST" : "can lose " + secret.spare() + " more",
              isExposed ? (faults == 0 ? "; each replica" : "; f replicas") + " CAN READ IT" : "",
              secret.stale()
                  ? "; for " + String.join(" or ", secret.owners()) + " to reshare"
                  : "");
    }
  }

  @Command(
      name = "reshare",
      description =
          "Write this client's secrets again, under new keys and for the present members.")
  static final class Reshare extends StoreCommand {
    @Parameters(
        index = "1..*",
        paramLabel = "NAME",
        description = "The secrets (default: all that it owns and that need it).")
    private List<String> names = new ArrayList<>();

    @Option(
        names = "--threshold",
        paramLabel = "N",
        description =
            "How many shares give the value (default: as before, and at least f+1). It falls only for secrets that you name.")
    private @Nullable Integer threshold;

    @Override
    void run(SecretClient secrets, ServiceProxy proxy, PrintWriter out) {
      List<String> failures = new ArrayList<>();
      for (String name : names.isEmpty() ? stale(secrets, proxy, out) : names) {
        try {
          out.println(describeWrite(secrets.reshare(name, wanted(secrets, name)), proxy));
          out.flush();
        } catch (SecretException e) {
          failures.add(String.valueOf(e.getMessage()));
        }
      }
      if (!failures.isEmpty()) {
        throw new CommandFailure(
            failures.get(0)
                + (failures.size() > 1 ? " " + (failures.size() - 1) + " more have failed." : ""));
      }
    }

    private OptionalInt wanted(SecretClient secrets, String name) {
      return threshold == null
              || (names.isEmpty() && secrets.describe(name).threshold() > threshold)
          ? OptionalInt.empty()
          : OptionalInt.of(threshold);
    }

    private List<String> stale(SecretClient secrets, ServiceProxy proxy, PrintWriter out) {
      List<Shown.Secret> stale =
          Shown.secrets(secrets, proxy).stream()
              .filter(each -> each.stale() || (threshold != null && each.threshold() < threshold))
              .toList();
      List<String> own =
          stale.stream()
              .filter(each -> each.owners().contains(ClientNames.show(proxy.id())))
              .map(Shown.Secret::name)
              .toList();
      out.printf(
          "Secrets to share again: %d of this client, %d of others.%n",
          own.size(), stale.size() - own.size());
      return own;
    }
  }
}
