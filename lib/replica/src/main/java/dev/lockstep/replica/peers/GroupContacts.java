package dev.lockstep.replica.peers;

import dev.lockstep.config.ClusterConfig;
import dev.lockstep.config.Contacts;
import dev.lockstep.network.Endpoint;
import dev.lockstep.network.PeerLinks;
import dev.lockstep.network.wire.WireVersions;
import dev.lockstep.protocol.view.View;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** Keeps connections with those with whom the core wants to talk. On the protocol loop. */
public final class GroupContacts {
  private final int self;
  private final Contacts contacts;
  private final PeerLinks links;
  private final CompletableFuture<Void> retired = new CompletableFuture<>();

  private List<Integer> wanted;

  /** The newest view that the core has told of. */
  private View newest;

  /** Replicas that were gone before the last restore. They belong to another generation. */
  private final Set<Integer> forgotten = new HashSet<>();

  GroupContacts(int self, ClusterConfig cluster, Contacts contacts, PeerLinks links) {
    newest = cluster.view();
    this.self = self;
    this.contacts = contacts;
    this.links = links;
    wanted = cluster.members().stream().map(ClusterConfig.Member::id).toList();
    links.require(WireVersions.knowing(cluster.view()));
  }

  /**
   * Somebody may have joined, or moved.
   *
   * @param peers those with whom the core wants to talk from now on
   */
  void follow(View view, List<Integer> peers) {
    contacts.follow(view);
    links.require(WireVersions.knowing(view));
    if (view.equals(contacts.domains().restoredView(view.id()))) {
      forgotten.addAll(wanted);
      forgotten.addAll(peers);
    }
    view.everybody().forEach(each -> forgotten.remove(each.replica()));
    newest = view;
    wanted = peers;
    connect();
  }

  /**
   * The core's list also gets shorter when a view comes into force, and the core does not say so.
   */
  public void refresh(List<Integer> peers, View inForce) {
    links.setRemoved(
        peers.stream()
            .filter(id -> inForce.anyOrNull(id) == null && newest.anyOrNull(id) == null)
            .toList());
    if (!peers.equals(wanted)) {
      wanted = peers;
      connect();
    }
  }

  /** The configuration says it anew: ports were not known before. */
  public void update(ClusterConfig cluster) {
    contacts.update(cluster);
    connect();
  }

  /** Connects to all whose ports are known by now, and ends other connections. */
  void connect() {
    links.setEndpoints(
        contacts
            .of(wanted)
            .filter(member ->
                member.id() != self && !forgotten.contains(member.id()) && member.peerPort() != 0)
            .map(member -> new Endpoint(member.id(), member.host(), member.peerPort()))
            .toList());
  }

  /** Completes when this replica was removed, and nobody needs it any more. Any thread. */
  public CompletableFuture<Void> retired() {
    return retired;
  }
}
