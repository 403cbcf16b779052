package dev.lockstep.replica;

import dev.lockstep.config.ClusterConfig;
import dev.lockstep.config.Contacts;
import dev.lockstep.network.Endpoint;
import dev.lockstep.network.PeerLinks;
import dev.lockstep.protocol.port.StartState;
import dev.lockstep.protocol.record.Record;
import dev.lockstep.protocol.view.CertifiedView;
import dev.lockstep.protocol.view.RulesVersion;
import dev.lockstep.protocol.view.View;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Keeps connections with those with whom the core wants to talk. On the protocol loop. */
final class GroupContacts {
  private final int self;
  private final Contacts contacts;
  private final PeerLinks links;
  private final CompletableFuture<Void> retired = new CompletableFuture<>();
  private List<Integer> wanted;

  GroupContacts(int self, ClusterConfig cluster, Contacts contacts, PeerLinks links) {
    this.self = self;
    this.contacts = contacts;
    this.links = links;
    wanted = cluster.members().stream().map(ClusterConfig.Member::id).toList();
    admitPeersOf(cluster.view());
  }

  /**
   * Somebody may have joined, or moved.
   *
   * @param peers those with whom the core wants to talk from now on
   */
  void follow(View view, List<Integer> peers) {
    contacts.follow(view);
    admitPeersOf(view);
    wanted = peers;
    connect();
  }

  private void admitPeersOf(View view) {
    if (view.rulesVersion() > RulesVersion.FIRST) {
      links.requireUpgradedPeers();
    }
  }

  /** The configuration says it anew: ports were not known before. */
  void update(ClusterConfig cluster) {
    contacts.update(cluster);
    connect();
  }

  /** Connects to all whose ports are known by now, and ends other connections. */
  void connect() {
    links.setEndpoints(
        contacts
            .of(wanted)
            .filter(member -> member.id() != self && member.peerPort() != 0)
            .map(member -> new Endpoint(member.id(), member.host(), member.peerPort()))
            .toList());
  }

  /** Completes when this replica was removed, and nobody needs it any more. Any thread. */
  CompletableFuture<Void> retired() {
    return retired;
  }

  /** Who has no views of its own yet starts from what whoever set it up says. */
  static StartState trusting(StartState found, List<CertifiedView> views) {
    if (views.isEmpty() || found.kind() == StartState.Kind.INTACT) {
      return found;
    }
    List<Record> records = new ArrayList<>();
    views.forEach(view -> records.add(new Record.Certified(view)));
    records.addAll(found.records());
    return new StartState(found.kind(), records, found.checkpoint());
  }
}
