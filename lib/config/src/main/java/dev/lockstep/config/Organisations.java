package dev.lockstep.config;

import dev.lockstep.crypto.ClientAuthority;
import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.protocol.view.Access;
import dev.lockstep.protocol.view.Organisation;
import dev.lockstep.protocol.view.View;
import dev.lockstep.protocol.view.ViewChange;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Keeps the organisations of a view change in step with its replicas and its revocations. */
@NullMarked
public final class Organisations {
  private Organisations() {}

  /** Whether the clients of this view belong to organisations. */
  public static boolean areIn(View view) {
    return view.access().filter(access -> !access.organisations().isEmpty()).isPresent();
  }

  /** By which an authority is shown and revoked. */
  public static ClientId identity(Organisation.Authority authority) {
    return ClientId.ofKey(authority.key().array());
  }

  /** The organisation in which an authority is in force. */
  public static Optional<Organisation> of(View view, X509Certificate authority) {
    Organisation.Authority named = ClientAuthority.inView(authority);
    return view.access().stream()
        .flatMap(access -> access.organisations().stream())
        .filter(each -> each.authorities().stream().anyMatch(own -> own.key().equals(named.key())))
        .filter(any -> !view.revokedIdentities().contains(identity(named).bytes()))
        .findFirst();
  }

  /** The organisation with this authority too. */
  public static Organisation with(Organisation organisation, X509Certificate authority) {
    return organisation.withAuthorities(
        Stream.concat(
                organisation.authorities().stream(), Stream.of(ClientAuthority.inView(authority)))
            .toList());
  }

  /** The organisation with this name, or a new one that has nothing yet. */
  public static Organisation named(Access access, String name) {
    return access
        .organisation(name)
        .orElseGet(() -> new Organisation(name, List.of(), List.of(), Access.SHARED_ROLES));
  }

  /**
   * Gives each new replica to its organisation. Where the owners manage the group, an organisation
   * comes with its first replica and leaves with its last. An authority that no organisation has
   * any more is revoked, because {@code cluster.yaml} may still admit its clients.
   *
   * @param newcomers what the public files of new replicas say, by their ids
   */
  public static ViewChange follow(View base, ViewChange change, Map<Integer, Owner> newcomers) {
    Access access = change.access().orElse(null);
    if (access == null || access.organisations().isEmpty()) {
      return change;
    }
    List<Integer> present =
        Stream.concat(change.members().stream(), change.learners().stream())
            .map(View.Member::replica)
            .toList();
    for (int id : present) {
      access = withOwner(access, id, base, change, newcomers);
    }
    for (Organisation each : access.organisations()) {
      List<Integer> left = each.replicas().stream().filter(present::contains).toList();
      boolean leaves =
          left.isEmpty() && !each.replicas().isEmpty() && !Owner.keysOf(base).isEmpty();
      access = leaves ? access.without(each.name()) : access.with(each.withReplicas(left));
    }
    Rule.require(!access.organisations().isEmpty(), "no organisation would remain");
    return revokingDropped(base, change.withAccess(access));
  }

  /** The change, which also revokes each authority of the view that it no longer has. */
  public static ViewChange revokingDropped(View base, ViewChange change) {
    ViewChange next = change;
    List<Bytes> kept = change.access().stream().flatMap(Organisations::authorities).toList();
    for (Bytes authority : base.access().stream().flatMap(Organisations::authorities).toList()) {
      next = kept.contains(authority) ? next : next.withRevoked(authority);
    }
    return next;
  }

  private static Stream<Bytes> authorities(Access access) {
    return access.organisations().stream()
        .flatMap(each -> each.authorities().stream())
        .map(each -> identity(each).bytes());
  }

  private static Access withOwner(
      Access access, int id, View base, ViewChange change, Map<Integer, Owner> newcomers) {
    Map<Integer, Bytes> ownerKeys = Owner.keysOf(base);
    Owner newcomer = newcomers.get(id);
    Optional<Organisation> owner;
    if (access.ownerOf(id).isPresent()) {
      return access;
    } else if (ownerKeys.isEmpty()) {
      owner = access.ownerOf(base.members().get(0).replica());
    } else if (newcomer != null) {
      Organisation named = named(access, newcomer.name());
      if (named.sealingKey().length() == 0) {
        named = named.withSealingKey(newcomer.sealingKey());
      }
      owner = Optional.of(newcomer.authority() == null ? named : with(named, newcomer.authority()));
    } else {
      // A successor that was made here takes over the manager key of the member that it replaces.
      int at = change.members().stream().map(View.Member::replica).toList().indexOf(id);
      List<Bytes> keys = change.managers().keys();
      owner =
          ownerKeys.entrySet().stream()
              .filter(each -> at >= 0 && at < keys.size() && each.getValue().equals(keys.get(at)))
              .findFirst()
              .flatMap(each -> access.ownerOf(each.getKey()));
    }
    return owner.map(each -> give(access, each, id)).orElse(access);
  }

  /** The replica belongs to this organisation, which has no other change. */
  public static Access give(Access access, Organisation owner, int replica) {
    return access.with(
        owner.withReplicas(Stream.concat(owner.replicas().stream(), Stream.of(replica)).toList()));
  }
}
