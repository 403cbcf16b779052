package dev.lockstep.replica.peers;

import dev.lockstep.config.Contacts;
import dev.lockstep.crypto.ClusterVerifier;
import dev.lockstep.network.LinkHandler;
import dev.lockstep.network.NetworkCounters;
import dev.lockstep.network.PeerLinks;
import dev.lockstep.network.contact.ContactCodec;
import dev.lockstep.network.contact.ContactFrame;
import dev.lockstep.network.contact.ContactRule;
import dev.lockstep.network.contact.ContactServer;
import dev.lockstep.network.contact.Demand;
import dev.lockstep.network.contact.PassKey;
import dev.lockstep.network.wire.DirectQuery;
import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.protocol.message.Codec;
import dev.lockstep.protocol.message.Endorsement;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.record.Record;
import dev.lockstep.protocol.view.View;
import dev.lockstep.replica.ServiceReplica;
import dev.lockstep.replica.assembly.ReplicaAssembly;
import dev.lockstep.replica.clients.ClientRoutes;
import dev.lockstep.replica.clients.DirectQueryServer;
import dev.lockstep.replica.log.ViewsKeeper;
import dev.lockstep.replica.runtime.ProtocolLoop;
import dev.lockstep.replica.runtime.ReplicaThreads;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The connections of a real replica to its peers, and the routes to its clients. */
@NullMarked
public final class NetworkLinks implements Links {
  private final ServiceReplica.Builder given;

  private final ReplicaThreads threads;
  private final ClientRoutes routes = new ClientRoutes(this::withServer, this::setGone);
  private final Relay relay = new Relay();
  private final PeerLinks peers;
  private final GroupContacts contacts;
  private final FloodingPeers flooding;

  /** Those of a start that has found damage, until the replica's own need the port. */
  private volatile @Nullable PeerLinks early;

  private volatile Consumer<List<Record>> keeper = records -> {};

  @SuppressWarnings("NullAway.Init") // set by attach
  private ProtocolLoop protocol;

  @SuppressWarnings("NullAway.Init") // likewise
  private ContactServer server;

  public NetworkLinks(
      ServiceReplica.Builder given,
      ClusterVerifier verifier,
      ReplicaThreads threads,
      ReplicaNetwork network) {
    this.given = given;

    this.threads = threads;
    peers = network.peers(threads.protocolLoop(), relay);
    contacts = contacts(network, peers, verifier);
    flooding = new FloodingPeers(threads.protocolLoop(), peers::setRead, threads::nanoTime);
  }

  private GroupContacts contacts(ReplicaNetwork network, PeerLinks links, ClusterVerifier keys) {
    return new GroupContacts(
        given.settings.id(),
        given.cluster,
        new Contacts(given.cluster, network.trust(), keys),
        links);
  }

  /** Before the replica opens its files. Until it listens, only its storage hears its peers. */
  public void attach(ReplicaAssembly replica) {
    relay.handler = new RepairGate(replica);
    protocol = replica.protocol();
    server =
        new ContactServer(
            given.settings.id(),
            replica.forContacts(given.requestVerifier != null),
            this::send,
            PassKey::freshSecret,
            Demand.standard(),
            ContactRule.STANDARD);
    if (given.keptViews != null) {
      keeper =
          new ViewsKeeper(given.settings.id(), given.cluster, given.keptViews, replica.reader())
              ::take;
    }
  }

  @Override
  public boolean authenticatesPeers() {
    return given.cluster.tls();
  }

  private void withServer(Consumer<ContactServer> event) {
    protocol.feed(core -> event.accept(server));
  }

  private void setGone(ClientId client, boolean isGone) {
    protocol.feed(core -> core.setGone(client, isGone));
  }

  private void send(int peer, ContactFrame frame) {
    peers.send(peer, ContactCodec.encode(frame));
  }

  /** Listens for peers and connects to them. Returns the address. */
  public InetSocketAddress listen(
      ReplicaAssembly replica, DirectQueryServer direct, PeerQueries asked) {
    closeEarly();
    replica.abandonFrames();
    relay.handler = new PeerGate(replica, this, flooding, direct, asked, server);
    InetSocketAddress address = peers.start().join();
    threads.protocolLoop().execute(contacts::connect);
    return address;
  }

  @Override
  public void openForRepairs(View view) throws IOException {
    ReplicaNetwork network =
        new ReplicaNetwork(
            given.cluster,
            given.settings,
            given.credentials,
            threads.strangerLoops(),
            view::id,
            new NetworkCounters());
    PeerLinks made = network.peers(threads.protocolLoop(), relay.handler);
    GroupContacts ofView = contacts(network, made, given.cluster.verifier());
    early = made;
    try {
      made.start().join();
    } catch (CompletionException e) {
      throw e.getCause() instanceof IOException cause ? cause : new IOException(e);
    }
    threads
        .protocolLoop()
        .execute(() -> ofView.follow(view, view.everybody().map(View.Member::replica).toList()));
  }

  private void closeEarly() {
    PeerLinks links = early;
    early = null;
    if (links != null) {
      links.close();
    }
  }

  public void close() {
    closeEarly();
    peers.close();
  }

  public PeerLinks peers() {
    return peers;
  }

  public GroupContacts contacts() {
    return contacts;
  }

  public ClientRoutes routes() {
    return routes;
  }

  @Override
  public void send(int peer, Message.ReplicaMessage message) {
    peers.send(peer, Codec.encode(message));
  }

  @Override
  public void broadcast(Iterable<Integer> to, Message.ReplicaMessage message) {
    server.beforeBroadcast();
    byte[] bytes = Codec.encode(message);
    for (int peer : to) {
      peers.send(peer, bytes);
    }
  }

  @Override
  public void reply(ClientId client, Message.ToClient message, byte @Nullable [] notice) {
    if (DirectQueryServer.isPeer(client) && DirectQuery.isAnswer(message)) {
      peers.send((int) client.low(), Codec.encode(message));
    } else if (!server.onReply(client, message, notice != null)) {
      routes.reply(client, message, notice);
    }
  }

  @Override
  public @Nullable Endorsement claimsOf(ClientId client) {
    return routes.claimsOf(client);
  }

  @Override
  public void replyToAll(Message.ToClient message) {
    routes.replyToAll(message);
  }

  @Override
  public void flush() {
    server.endTurn();
    peers.flush();
    routes.flush();
  }

  @Override
  public void sendFrame(int peer, byte[] frame) {
    PeerLinks links = Objects.requireNonNullElse(early, peers);
    links.send(peer, frame);
    links.flush();
  }

  @Override
  public void follow(View view, List<Integer> wanted) {
    contacts.follow(view, wanted);
  }

  @Override
  public void keep(List<Record> records) {
    keeper.accept(records);
  }

  @Override
  public void retired() {
    contacts.retired().completeAsync(() -> null);
  }

  @Override
  public void onRefused(int peer) {
    flooding.onRefused(peer);
  }

  @Override
  public boolean isPoor(int peer) {
    return peers.isPoor(peer);
  }

  @Override
  public boolean isOfAnotherGeneration(int peer) {
    return peers.isOfAnotherGeneration(peer);
  }

  @Override
  public boolean isCloned(int peer) {
    return peers.isCloned(peer);
  }

  @Override
  public int clients() {
    return routes.clients();
  }

  /** The links are made before whoever hears them, and carry nothing until they listen. */
  private static final class Relay implements LinkHandler {
    @SuppressWarnings("NullAway.Init") // set by attach
    private volatile LinkHandler handler;

    @Override
    public void onMessage(int peer, byte[] message) {
      handler.onMessage(peer, message);
    }

    @Override
    public void onReadComplete() {
      handler.onReadComplete();
    }

    @Override
    public void onConnected(int peer) {
      handler.onConnected(peer);
    }

    @Override
    public void onDisconnected(int peer) {
      handler.onDisconnected(peer);
    }
  }

  private record RepairGate(ReplicaAssembly replica) implements LinkHandler {
    @Override
    public void onMessage(int peer, byte[] message) {
      replica.onFrame(peer, message);
    }

    @Override
    public void onReadComplete() {
      // Answers are flushed one by one.
    }

    @Override
    public void onConnected(int peer) {
      replica.onFramesConnected(peer, true);
    }

    @Override
    public void onDisconnected(int peer) {
      replica.onFramesConnected(peer, false);
    }
  }
}
