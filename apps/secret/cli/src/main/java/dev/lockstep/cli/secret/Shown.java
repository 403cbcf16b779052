package dev.lockstep.cli.secret;

import dev.lockstep.apps.secret.Event;
import dev.lockstep.apps.secret.SecretClient;
import dev.lockstep.apps.secret.SecretInfo;
import dev.lockstep.cli.options.ClientNames;
import dev.lockstep.client.ServiceProxy;
import dev.lockstep.http.Field;
import dev.lockstep.launch.GroupSession;
import dev.lockstep.protocol.view.View;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.NullMarked;

/** Secrets and events as the commands and the routes show them. */
@NullMarked
final class Shown {
  record Secret(
      String name,
      long version,
      int bytes,
      List<String> owners,
      List<String> readers,
      @Field("How many of the present members have a share.") int shares,
      @Field("How many shares give the value.") int threshold,
      @Field("Whether an owner should share it again for the present members.") boolean stale,
      @Field("Whether the group has revoked all its owners.") boolean ownerless) {
    /** How many more members it can lose; negative if it is lost. */
    int spare() {
      return shares - threshold;
    }
  }

  record HistoryEntry(
      String time,
      @Field(
              "put, reshare, read, refused-read, delete, grant-reader, grant-owner, revoke, promote or discard.")
          String action,
      long version,
      String client,
      @Field("Whom a grant or a revocation concerns.") String subject,
      @Field("How often the client has read this version.") long count,
      @Field("The time of the last of those reads.") String last) {}

  private Shown() {}

  static List<Secret> secrets(SecretClient secrets, ServiceProxy proxy) {
    return secrets.list().stream().map(info -> secret(info, proxy.view())).toList();
  }

  static Secret secret(SecretInfo info, View view) {
    List<Integer> members = GroupSession.ids(view.members());
    return new Secret(
        info.name(),
        info.version(),
        info.valueBytes(),
        info.owners().stream().map(ClientNames::show).toList(),
        info.readers().stream().map(ClientNames::show).toList(),
        info.sharesAmong(members),
        info.threshold(),
        !info.holders().equals(members.stream().sorted().toList())
            || info.threshold() < Math.max(SecretInfo.LEAST_THRESHOLD, view.faults() + 1),
        !info.hasOwnerOutside(view.revokedIdentities()));
  }

  static List<HistoryEntry> history(SecretClient secrets, String name) {
    return secrets.history(name).stream().map(Shown::entry).toList();
  }

  private static HistoryEntry entry(Event event) {
    return new HistoryEntry(
        event.time().truncatedTo(ChronoUnit.SECONDS).toString(),
        event.kind().name().toLowerCase(Locale.ROOT).replace('_', '-'),
        event.version(),
        ClientNames.show(event.client()),
        ClientNames.show(event.subject()),
        event.count(),
        event.last().truncatedTo(ChronoUnit.SECONDS).toString());
  }
}
