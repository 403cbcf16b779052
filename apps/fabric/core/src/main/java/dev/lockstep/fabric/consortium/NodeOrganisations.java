package dev.lockstep.fabric.consortium;

import dev.lockstep.config.Organisations;
import dev.lockstep.fabric.consortium.Directory.Node;
import dev.lockstep.fabric.consortium.Directory.Role;
import dev.lockstep.protocol.view.Access;
import dev.lockstep.protocol.view.Organisation;
import dev.lockstep.protocol.view.Organisation.Authority;
import dev.lockstep.protocol.view.View;
import dev.lockstep.protocol.view.ViewChange;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Brings the organisations of the view in line with the directory. The nodes with one client
 * authority are one organisation. It comes when its first node is approved, and goes with its last.
 * Its authority is revoked then, so a node with an outdated directory cannot bring it back.
 */
@NullMarked
public final class NodeOrganisations {
  private NodeOrganisations() {}

  /** An organisation is named after its first node. */
  public static String nameOf(int node) {
    return "node-" + node;
  }

  private static Access admit(Access access, int node, Authority authority) {
    Organisation own =
        access.organisations().stream()
            .filter(each ->
                each.authorities().stream().anyMatch(its -> its.key().equals(authority.key())))
            .findFirst()
            .orElseGet(() ->
                new Organisation(nameOf(node), List.of(authority), List.of(), Access.SHARED_ROLES));
    return Organisations.give(access, own, node);
  }

  /** Whether the clients of this authority are shut out for good. */
  public static boolean isRevoked(View view, Authority authority) {
    return view.revokedIdentities().contains(Organisations.identity(authority).bytes());
  }

  /** The next change of the view, or null if there is none to make. */
  public static @Nullable ViewChange next(Directory directory, View view) {
    if (!Organisations.areIn(view)) {
      return null;
    }
    Access before = view.access().orElseThrow();
    Access access = before;
    for (Node node : directory.present()) {
      Authority authority = node.authority();
      if (authority != null && !isRevoked(view, authority) && access.ownerOf(node.id()).isEmpty()) {
        access = admit(access, node.id(), authority);
      }
    }
    for (Organisation each : access.organisations()) {
      List<Integer> left =
          each.replicas().stream().filter(id -> !hasLeft(id, directory, view)).toList();
      access = left.isEmpty() ? access.without(each.name()) : access.with(each.withReplicas(left));
    }
    return access.equals(before)
        ? null
        : Organisations.revokingDropped(view, ViewChange.of(view).withAccess(access));
  }

  private static boolean hasLeft(int id, Directory directory, View view) {
    Node node = directory.nodes().get(id);
    return node != null && node.role() == Role.RETIRED && view.anyOrNull(id) == null;
  }
}
