package dev.lockstep.cli.upgrade;

import dev.lockstep.cli.GroupExtension;
import dev.lockstep.cli.Text;
import dev.lockstep.cli.access.AccessText;
import dev.lockstep.config.ClusterConfig;
import dev.lockstep.config.Organisations;
import dev.lockstep.config.Owner;
import dev.lockstep.config.RevokedClients;
import dev.lockstep.crypto.ClientAuthority;
import dev.lockstep.launch.GroupSession;
import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.protocol.view.Access;
import dev.lockstep.protocol.view.Names;
import dev.lockstep.protocol.view.Organisation;
import dev.lockstep.protocol.view.View;
import dev.lockstep.protocol.view.ViewChange;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** The organisations and rules with which an earlier group keeps the rights that it gives today. */
@NullMarked
final class FirstAccess {
  private FirstAccess() {}

  /**
   * Derives the organisations from the authorities in {@code cluster.yaml} and from the managers.
   *
   * @param named for each organisation its replicas' ids and its authorities' identities
   * @throws IOException with one sentence if that takes the operator's word
   */
  static List<Organisation> organisations(
      ClusterConfig cluster, View view, Map<String, String> named) throws IOException {
    Map<String, Organisation.Authority> authorities = new LinkedHashMap<>();
    cluster.clientAuthorities().stream()
        .map(ClientAuthority::inView)
        .filter(each -> !view.revokedIdentities().contains(Organisations.identity(each).bytes()))
        .forEach(each -> authorities.put(Organisations.identity(each).toString(), each));
    List<Integer> replicas = view.everybody().map(View.Member::replica).toList();
    if (!cluster.tls() || authorities.isEmpty()) {
      return List.of();
    } else if (named.isEmpty() && Owner.keysOf(view).isEmpty()) {
      return List.of(
          new Organisation(
              cluster.name(), List.copyOf(authorities.values()), replicas, List.of(Names.ALL)));
    }
    List<Organisation> all = new ArrayList<>();
    List<Integer> unowned = new ArrayList<>(replicas);
    try {
      named.forEach((name, items) -> all.add(take(name, items, authorities, unowned)));
      if (named.isEmpty() && authorities.size() == 1) {
        all.add(take("founder", authorities.keySet().iterator().next(), authorities, unowned));
      }
      unowned.forEach(id ->
          all.add(
              new Organisation(
                  Owner.defaultName(id), List.of(), List.of(id), Access.SHARED_ROLES)));
      new Access(all, List.of()).encode();
    } catch (IllegalArgumentException e) {
      throw new IOException("--organisation: " + e.getMessage(), e);
    }
    if (!authorities.isEmpty()) {
      throw new IOException(
          "nothing was changed, because it is not known whose the client authorities %s of cluster.yaml are; name each like --organisation acme=0,%s"
              .formatted(
                  String.join(", ", authorities.keySet()), authorities.keySet().iterator().next()));
    }
    return all;
  }

  /** Removes what it gives to the organisation from both collections. */
  private static Organisation take(
      String name,
      String items,
      Map<String, Organisation.Authority> authorities,
      List<Integer> replicas) {
    List<Organisation.Authority> ownAuthorities = new ArrayList<>();
    List<Integer> ownReplicas = new ArrayList<>();
    for (String item : Stream.of(items.split(",", -1)).map(String::strip).toList()) {
      Organisation.Authority authority = authorities.remove(item);
      if (authority != null) {
        ownAuthorities.add(authority);
      } else if (item.matches("[0-9]{1,9}") && replicas.remove(Integer.valueOf(item))) {
        ownReplicas.add(Integer.valueOf(item));
      } else {
        throw new IllegalArgumentException(
            "'"
                + Text.printable(item)
                + "' is no replica and no authority of the group, or is named twice");
      }
    }
    return new Organisation(name, ownAuthorities, ownReplicas, Access.SHARED_ROLES);
  }

  /** The change with these organisations, the present rights, and the folder's revocations. */
  static UnaryOperator<ViewChange> change(
      GroupSession group, List<Organisation> organisations, GroupExtension extension)
      throws IOException {
    Access access =
        new Access(organisations, organisations.isEmpty() ? List.of() : Access.BUILT_IN)
            .and(extension.presentRights(group));
    Set<ClientId> revoked =
        RevokedClients.read(group.directory().path().resolve(RevokedClients.FILE));
    AccessText.lines(access).forEach(line -> group.say("  %s", line));
    if (!organisations.isEmpty()
        && access.rules().stream().anyMatch(rule -> rule.subject().startsWith("client "))) {
      group.say(
          "From then on, a rule for one client applies only to programs that use this release.");
    }
    return now -> {
      ViewChange next = now.withAccess(access);
      for (ClientId client : revoked) {
        next = next.withRevoked(client.bytes());
      }
      return next;
    };
  }
}
