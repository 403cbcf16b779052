package dev.lockstep.replica.peers;

import dev.lockstep.network.LinkHandler;
import dev.lockstep.network.contact.ContactCodec;
import dev.lockstep.network.contact.ContactFrame;
import dev.lockstep.network.contact.ContactServer;
import dev.lockstep.network.wire.DirectQuery;
import dev.lockstep.protocol.bytes.CodecLimits;
import dev.lockstep.protocol.bytes.DecodeException;
import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.protocol.message.Codec;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.replica.assembly.ReplicaAssembly;
import dev.lockstep.replica.clients.DirectQueryServer;
import dev.lockstep.replica.runtime.ProtocolLoop;
import org.jspecify.annotations.NullMarked;

/**
 * Decodes what arrives from other replicas, and gives it to the part that it is for: the storage,
 * the direct queries, the contact server or the protocol core. On the protocol loop.
 */
@NullMarked
final class PeerGate implements LinkHandler {
  private final ReplicaAssembly replica;
  private final ProtocolLoop protocol;
  private final CodecLimits limits;
  private final Links links;
  private final FloodingPeers flooding;
  private final DirectQueryServer direct;
  private final PeerQueries asked;
  private final ContactServer contacts;

  PeerGate(
      ReplicaAssembly replica,
      Links links,
      FloodingPeers flooding,
      DirectQueryServer direct,
      PeerQueries asked,
      ContactServer contacts) {
    this.replica = replica;
    this.links = links;
    this.flooding = flooding;
    this.direct = direct;
    this.asked = asked;
    this.contacts = contacts;
    protocol = replica.protocol();
    limits = protocol.view().codecLimits();
  }

  @Override
  public void onMessage(int peer, byte[] bytes) {
    if (replica.onFrame(peer, bytes) || protocol.runningOrNull() == null) {
      return;
    }
    DirectQuery query = DirectQueryServer.decode(bytes);
    if (query != null && protocol.view().anyOrNull(peer) != null) {
      protocol.feed(core -> onQuery(peer, query));
      return;
    }
    ContactFrame frame = ContactCodec.decode(bytes);
    if (frame != null && ContactServer.isFromPeer(frame)) {
      flooding.onMessage(peer);
      protocol.feed(core -> contacts.onFrame(peer, frame));
      return;
    }
    Message message;
    try {
      message = Codec.decode(bytes, limits);
    } catch (DecodeException e) {
      replica.counters().badPeerMessage(peer);
      flooding.onRefused(peer);
      return;
    }
    flooding.onMessage(peer);
    if (message instanceof Message.ReplicaMessage fromReplica) {
      protocol.onMessage(peer, fromReplica);
    } else if (DirectQuery.isAnswer(message)) {
      protocol.feed(core -> asked.onAnswer(peer, (Message.Reply) message));
    } else {
      replica.counters().badPeerMessage(peer);
    }
  }

  private void onQuery(int peer, DirectQuery query) {
    flooding.onMessage(peer);
    ClientId asker = new ClientId(0, peer);
    Message.Reply refusal = direct.offer(asker, null, query);
    if (refusal != null) {
      links.reply(asker, refusal, null);
      flooding.onRefused(peer);
    }
  }

  @Override
  public void onReadComplete() {
    // The turn ends after the queued tasks.
  }

  @Override
  public void onConnected(int peer) {
    replica.onConnected(peer);
  }

  @Override
  public void onDisconnected(int peer) {
    replica.onDisconnected(peer);
  }
}
