package dev.lockstep.network.contact;

import dev.lockstep.protocol.message.ClientId;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/**
 * Whether a replica is busy with many clients. Only then are contacts worth their two further hops.
 * A reply counts if it leaves together with those of a crowd.
 */
@NullMarked
public final class Demand {
  /** Going quiet takes so many times fewer replies than becoming busy. */
  private static final int HYSTERESIS = 4;

  private final int crowd;
  private final int replies;
  private final Set<ClientId> ofThisTurn = new HashSet<>();
  private int counted;
  private boolean isBusy;

  /**
   * @param crowd clients that one turn must answer
   * @param replies of such turns in one period
   */
  public Demand(int crowd, int replies) {
    this.crowd = crowd;
    this.replies = replies;
  }

  /** What a real replica goes by. */
  public static Demand standard() {
    return new Demand(8, 256);
  }

  void onReply(ClientId client) {
    ofThisTurn.add(client);
  }

  void endTurn() {
    counted += ofThisTurn.size() >= crowd ? ofThisTurn.size() : 0;
    isBusy |= counted >= replies;
    ofThisTurn.clear();
  }

  void endPeriod() {
    isBusy &= counted >= replies / HYSTERESIS;
    counted = 0;
  }

  boolean isBusy() {
    return isBusy;
  }
}
