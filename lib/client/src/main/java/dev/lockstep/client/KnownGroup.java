package dev.lockstep.client;

import dev.lockstep.config.ClusterConfig;
import dev.lockstep.config.Contacts;
import dev.lockstep.config.KnownViews;
import dev.lockstep.crypto.NoteKey;
import dev.lockstep.network.Endpoint;
import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.client.Client;
import dev.lockstep.protocol.message.LatencyReport;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.view.CertifiedView;
import dev.lockstep.protocol.view.Signed;
import dev.lockstep.protocol.view.View;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What a proxy knows of its group and who is in it. Written by its loop, read by any thread. */
final class KnownGroup {
  /** A learner's word that it has the state of the view. */
  record Ready(int view, Signed word) {}

  private static final Logger LOG = LoggerFactory.getLogger(KnownGroup.class);

  private final Contacts contacts;
  private final KnownViews remembered;
  private final Set<Integer> answered = ConcurrentHashMap.newKeySet();
  private final Map<Integer, Ready> ready = new ConcurrentHashMap<>();
  private final Map<Integer, NoteKey> noteKeys = new HashMap<>();
  private final Map<Integer, LatencyReport> reports = new ConcurrentHashMap<>();
  private volatile View view;
  private volatile List<CertifiedView> chain = List.of();

  /**
   * @param remembered what is known from before; kept up to date
   */
  KnownGroup(View view, Contacts contacts, KnownViews remembered) {
    this.view = view;
    this.contacts = contacts;
    this.remembered = remembered;
  }

  /** Where the replica listens for clients. */
  static Endpoint endpoint(ClusterConfig.Member member) {
    return new Endpoint(member.id(), member.host(), member.clientPort());
  }

  /** The newest view that was proved to this client. */
  View view() {
    return view;
  }

  /** The proofs of all views after the first one. */
  List<CertifiedView> chain() {
    return chain;
  }

  /** The last word of a learner, or null. */
  Ready readyOrNull(int replica) {
    return ready.get(replica);
  }

  /** The replicas that have said since {@link #forgetAnswers} which views they know. */
  Set<Integer> answered() {
    return Set.copyOf(answered);
  }

  /** The last report of each member. The caller may clear it. */
  Map<Integer, LatencyReport> reports() {
    return reports;
  }

  void forgetAnswers() {
    answered.clear();
  }

  // -------- on the loop

  /** Where all replicas of the view are, those included that only follow. */
  List<Endpoint> follow(View next) {
    contacts.follow(next);
    noteKeys.clear();
    List<Integer> replicas = next.everybody().map(View.Member::replica).toList();
    return contacts.of(replicas).map(KnownGroup::endpoint).toList();
  }

  /** The key with which the replica signs notes, if it is known. */
  NoteKey noteKeyOrNull(int replica) {
    return noteKeys.computeIfAbsent(
        replica,
        id ->
            contacts
                .of(List.of(id))
                .map(each -> NoteKey.ofReplica(contacts.domains().now(), id, each.signingKey()))
                .findFirst()
                .orElse(null));
  }

  void ready(int replica, int in, Bytes word) {
    ready.put(replica, new Ready(in, new Signed(replica, word)));
  }

  /** Tells the core what is known from before; it believes nothing that is not proved. */
  void recall(Client client) {
    client.setGenerations(contacts.domains());
    List<CertifiedView> known = remembered.chain();
    if (!known.isEmpty()) {
      int member = known.get(known.size() - 1).view().leaderOrder().get(0);
      client.onReply(member, new Message.Views(known, -1, Bytes.EMPTY));
    }
  }

  /** Takes over what the core knows now. */
  void update(Client client) {
    if (view == client.view()) {
      return;
    }
    chain = client.chain();
    try {
      remembered.update(chain); // small, and rare: it may hold up the loop
    } catch (IOException e) {
      LOG.warn("the current view cannot be saved: {}", e.toString());
    }
    view = client.view();
  }

  /** The replica said which views it knows. */
  void answered(int replica) {
    answered.add(replica);
  }

  /** Asks all replicas for newer views, and learners whether they are ready. */
  static void look(Client client, ProxyLoop through) {
    View now = client.view();
    Message.FetchViews fetch = new Message.FetchViews(now.id());
    now.everybody().forEach(each -> through.fetchViews(each.replica(), fetch));
  }

  static void askForReports(Client client, ProxyLoop through) {
    client
        .view()
        .members()
        .forEach(each -> through.fetchViews(each.replica(), LatencyReport.QUESTION));
  }
}
