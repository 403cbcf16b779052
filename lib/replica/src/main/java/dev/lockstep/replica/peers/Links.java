package dev.lockstep.replica.peers;

import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.protocol.message.Endorsement;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.record.Record;
import dev.lockstep.protocol.view.View;
import dev.lockstep.replica.assembly.ReplicaAssembly;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * What a {@link ReplicaAssembly} needs of a network: real connections, or the simulator's. On the
 * protocol loop, unless stated otherwise. Not part of the API.
 */
@NullMarked
public interface Links {
  void send(int peer, Message.ReplicaMessage message);

  void broadcast(Iterable<Integer> peers, Message.ReplicaMessage message);

  /** The notice says which commands of the request threw. */
  void reply(ClientId client, Message.ToClient message, byte @Nullable [] notice);

  void replyToAll(Message.ToClient message);

  /** What its authority says of a connected client, as far as the connection proves it. */
  default @Nullable Endorsement claimsOf(ClientId client) {
    return null;
  }

  /** Whether the connections between replicas use TLS. */
  boolean authenticatesPeers();

  /** The end of a turn: what was sent in it leaves. */
  void flush();

  /** Sends a question or an answer of the storage at once. False if the peer's release has none. */
  void sendFrame(int peer, byte[] frame);

  /** Connects to the replicas of a view for frames alone, before the core runs. It may block. */
  void openForRepairs(View view) throws IOException;

  /** Somebody may have joined or moved. The core talks with these peers from now on. */
  void follow(View view, List<Integer> peers);

  /** Records that may hold certified views, for whoever stores those. Any thread. */
  void keep(List<Record> records);

  /** The replica was removed from the group, and nobody needs it any more. */
  void retired();

  /** The core has refused a peer that asks for too much. */
  void onRefused(int peer);

  /** Whether the link to a peer loses packets or is congested. */
  boolean isPoor(int peer);

  /** Whether a process with this peer's key has lately greeted from another generation. */
  default boolean isOfAnotherGeneration(int peer) {
    return false;
  }

  /** Whether two processes with this peer's key have lately been running at once. */
  default boolean isCloned(int peer) {
    return false;
  }

  /** How many client identities are connected. */
  int clients();
}
