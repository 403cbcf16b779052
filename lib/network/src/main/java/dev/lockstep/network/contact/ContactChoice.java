package dev.lockstep.network.contact;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/**
 * Which contact a client uses, and how long it waits for it. A client keeps its contact until that
 * is slow, and then avoids it for many times the delay. The yardstick is the time of direct calls,
 * over which no contact has any say.
 */
@NullMarked
final class ContactChoice {
  /**
   * Direct calls after a recall. Where the whole group is slow, each contact in turn would get a
   * call that then has to be sent again.
   */
  static final int REST = 8;

  private final ContactRule rule;

  /** How late a call may be before it is recalled, and the most that it is allowed before that. */
  private final long grace;

  private final Map<Integer, Long> avoidedUntil = new HashMap<>();

  /** The position of the contact among the members, modulo their number. */
  private int turn;

  /** Direct calls that must end before the next goes through a contact. */
  private int rest = 1;

  /** The smoothed time of a direct call; negative before the first. */
  private long direct = -1;

  ContactChoice(ContactRule rule, long retransmit, int first) {
    this.rule = rule;
    grace = retransmit / 4;
    turn = first;
  }

  /** One of these members, or -1 if the call is to go to all. */
  int among(List<Integer> members, long now) {
    for (int tried = 0; rest == 0 && tried < members.size(); tried++, turn++) {
      int member = members.get(Math.floorMod(turn, members.size()));
      if (now >= avoidedUntil.getOrDefault(member, Long.MIN_VALUE)) {
        return member;
      }
    }
    return -1;
  }

  /** After so long a call is recalled: at most half the time until a retransmission. */
  long patience() {
    return allowed() + grace;
  }

  private long allowed() {
    return Math.min(2 * direct, grace);
  }

  void onDirect(long took) {
    rest = Math.max(0, rest - 1);
    direct = direct < 0 ? took : direct + (took - direct) / 4;
  }

  void onCarried(int contact, long took, long now) {
    if (took > allowed()) {
      avoid(contact, took - allowed(), now);
    }
  }

  /** Whatever the reason: a contact could also cause an early recall again and again. */
  void onRecalled(int contact, long now) {
    rest = REST;
    avoid(contact, grace, now);
  }

  private void avoid(int contact, long delay, long now) {
    avoidedUntil.put(contact, now + rule.avoidance(Math.min(delay, grace)));
  }
}
