package dev.lockstep.network.contact;

import static dev.lockstep.network.contact.ContactFrame.WITHDRAWN;

import dev.lockstep.network.contact.ContactServer.Channel;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.message.ClientId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Gives the connections of clients their keys, and keeps their offers up to date. */
@NullMarked
final class Passes {
  /**
   * For so long a pass outlives its connection. The leader may have taken a last call before it saw
   * the end, and the group would wait in vain for followers that could not check it.
   */
  static final long LINGER = 10_000_000;

  /** For so long a client that was refused for want of room must use its own connections. */
  static final long PAUSE = 1_000_000;

  private final Supplier<Digest> secrets;
  private final Map<ClientId, List<Channel>> channels = new LinkedHashMap<>();
  private final Map<Channel, Pass> byChannel = new HashMap<>();
  private final Map<Long, Pass> byNumber = new HashMap<>();
  private final Map<ClientId, Long> pausedUntil = new HashMap<>();
  private int leader = WITHDRAWN;
  private long issued;

  Passes(Supplier<Digest> secrets) {
    this.secrets = secrets;
  }

  void add(Channel channel) {
    channels.computeIfAbsent(channel.client(), any -> new ArrayList<>(1)).add(channel);
    review(channel);
  }

  void remove(Channel channel, long now) {
    channels.computeIfPresent(
        channel.client(), (any, its) -> its.remove(channel) && its.isEmpty() ? null : its);
    Pass pass = byChannel.remove(channel);
    if (pass != null) {
      pass.closedAt = now;
    }
  }

  @Nullable Pass of(Channel channel) {
    return byChannel.get(channel);
  }

  /** Null also while its client is paused. */
  @Nullable Pass valid(long number) {
    Pass pass = byNumber.get(number);
    return pass == null || isPaused(pass.channel.client()) ? null : pass;
  }

  /** A pass whose connection has ended has had its last call. */
  void spend(Pass pass) {
    byNumber.remove(pass.number);
  }

  /** Offers name this leader from now on, or are withdrawn. */
  void offer(int next) {
    if (next != leader) {
      leader = next;
      channels.keySet().forEach(this::review);
    }
  }

  /** Sends the client back to its own connections, where it is read with pauses. */
  void pause(ClientId client, long now) {
    if (pausedUntil.put(client, now + PAUSE) == null) {
      review(client);
    }
  }

  private boolean isPaused(ClientId client) {
    return !pausedUntil.isEmpty() && pausedUntil.containsKey(client);
  }

  void expire(long now) {
    byNumber.values().removeIf(pass -> pass.closedAt <= now - LINGER);
    if (pausedUntil.values().removeIf(until -> until <= now)) {
      channels.keySet().forEach(this::review);
    }
  }

  private void review(ClientId client) {
    channels.getOrDefault(client, List.of()).forEach(this::review);
  }

  private void review(Channel channel) {
    int wanted = isPaused(channel.client()) ? WITHDRAWN : leader;
    Pass pass = wanted == WITHDRAWN ? of(channel) : byChannel.computeIfAbsent(channel, this::issue);
    if (pass != null && pass.offered != wanted) {
      pass.offered = wanted;
      channel.send(new ContactFrame.Offer(wanted, pass.number, pass.secret));
    }
  }

  private Pass issue(Channel channel) {
    Pass pass = new Pass(++issued, channel, secrets.get());
    byNumber.put(pass.number, pass);
    return pass;
  }
}
