package dev.lockstep.protocol.state;

import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.message.ClientId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The live sessions in the order in which they expire: longest idle first.
 *
 * <p>Of the last requests of each the digests are remembered, which tell a repeated request from
 * another one in its place. There is room for {@value #REMEMBERED} for each session that the limits
 * allow. Beyond that the longest idle sessions keep only that of their last request; what is
 * forgotten is the same at all replicas.
 */
final class LiveSessions {
  static final int REMEMBERED = 4;

  private long most;
  private final SessionMap<LiveSession> byId = new SessionMap<>();
  private final Line<LiveSession> longestIdleFirst = new Line<>();

  /** Those of which more than the last request is remembered, in the same order. */
  private final Line<LiveSession> withMore = new Line<>();

  /** Those of each client, in the same order. */
  private final Map<ClientId, Line<LiveSession>> byClient = new HashMap<>();

  /** Digests that are remembered in all. */
  private long remembered;

  /**
   * @param limit how many sessions there may be
   * @param remembered digests that there is room for, for each of them
   */
  void setRoom(int limit, int remembered) {
    most = (long) remembered * limit;
  }

  /** The session, or null. */
  LiveSession get(long id) {
    return byId.get(id);
  }

  /** Longest idle first. */
  Iterable<LiveSession> all() {
    return longestIdleFirst;
  }

  int count() {
    return longestIdleFirst.size();
  }

  int count(ClientId client) {
    Line<LiveSession> own = byClient.get(client);
    return own == null ? 0 : own.size();
  }

  LiveSession longestIdleOrNull() {
    return longestIdleFirst.firstOrNull();
  }

  LiveSession longestIdleOrNull(ClientId client) {
    Line<LiveSession> own = byClient.get(client);
    return own == null ? null : own.firstOrNull();
  }

  /** A session that is new, and used now. */
  void add(LiveSession session) {
    byId.put(session.id, session);
    byClient.computeIfAbsent(session.client, any -> new Line<>());
    remembered += session.executed.count();
    moveToEnd(session);
  }

  /** The next request of the session is executed. */
  void execute(LiveSession session, long sequence, Digest request, long nowMicros) {
    remembered -= session.executed.count();
    session.executed.add(sequence, request, digest -> {});
    remembered += session.executed.count();
    refresh(session, nowMicros);
  }

  /** The session is used: it expires later than all others. */
  void refresh(LiveSession session, long nowMicros) {
    session.touch(nowMicros);
    moveToEnd(session);
  }

  private void moveToEnd(LiveSession session) {
    longestIdleFirst.moveToEnd(session.place);
    byClient.get(session.client).moveToEnd(session.placeOfClient);
    if (session.executed.count() > 1) {
      withMore.moveToEnd(session.placeWithMore);
    }
  }

  /** The session is over. */
  void remove(LiveSession session) {
    byId.remove(session.id);
    longestIdleFirst.remove(session.place);
    withMore.remove(session.placeWithMore);
    remembered -= session.executed.count();
    Line<LiveSession> own = byClient.get(session.client);
    own.remove(session.placeOfClient);
    if (own.isEmpty()) {
      byClient.remove(session.client);
    }
  }

  /** Ends those that were used last before this moment; returns their ids, longest idle first. */
  List<Long> expire(long beforeMicros) {
    List<Long> ended = new ArrayList<>();
    for (LiveSession session = longestIdleFirst.firstOrNull();
        session != null && session.activityMicros() < beforeMicros;
        session = longestIdleFirst.firstOrNull()) {
      remove(session);
      ended.add(session.id);
    }
    return ended;
  }

  /** Whether more is remembered than there is room for. */
  boolean isOverfull() {
    return remembered > most;
  }

  /** Forgets what there is no room for; returns the sessions that keep their last request only. */
  List<Long> trim() {
    List<Long> trimmed = new ArrayList<>();
    while (isOverfull()) {
      LiveSession longestIdle = withMore.firstOrNull();
      withMore.remove(longestIdle.placeWithMore);
      remembered -= longestIdle.executed.count() - 1;
      longestIdle.keepLast();
      trimmed.add(longestIdle.id);
    }
    return trimmed;
  }

  void clear() {
    byId.clear();
    longestIdleFirst.clear();
    withMore.clear();
    byClient.clear();
    remembered = 0;
  }
}
