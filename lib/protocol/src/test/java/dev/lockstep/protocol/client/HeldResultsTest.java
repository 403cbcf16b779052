package dev.lockstep.protocol.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.message.Outcome;
import dev.lockstep.protocol.message.Request;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** One replica that answers at length while the others are silent must not fill the client. */
class HeldResultsTest {
  private static final Bytes LONG = new Bytes(new byte[6 << 20]);

  private final ClientParts parts = new ClientParts(ClientHarness.byzantine(4), null);
  private final Session session = new Session(1);

  private Pending answered(int sequence, int member, Bytes result) {
    Pending pending =
        parts.launched(session, Request.Kind.ORDERED, ClientParts.call(null, null), sequence);
    pending.ballot.put(member, ClientParts.reply(pending, Outcome.EXECUTED, result));
    return pending;
  }

  private static boolean isHeld(Pending pending, int member) {
    return !pending.ballot.results(1L << member).isEmpty();
  }

  @Test
  void whatAMemberHasHeldIsBoundedAndItsDigestsCountAllTheSame() {
    List<Pending> calls = new ArrayList<>();
    for (int sequence = 1; sequence <= 10; sequence++) {
      calls.add(answered(sequence, 1, LONG));
    }
    assertThat(calls.stream().filter(each -> isHeld(each, 1)).count()).isEqualTo(2);
    Pending last = calls.get(9);
    assertThat(isHeld(last, 1)).isFalse();
    last.ballot.put(2, ClientParts.digestOnly(last, LONG));
    last.ballot.put(3, ClientParts.reply(last, Outcome.EXECUTED, LONG));
    assertThat(parts.quorum.answerOrNull(last, 3)).isNotNull();
    assertThat(isHeld(last, 3)).as("others have room of their own").isTrue();
  }

  @Test
  void whatIsOverMakesRoomAndOneMayAlwaysBeHeld() {
    Pending longest = answered(1, 1, new Bytes(new byte[(int) HeldResults.MOST + 1]));
    assertThat(isHeld(longest, 1)).isTrue();
    assertThat(isHeld(answered(2, 1, LONG), 1)).isFalse();
    parts.sender.forget(longest);
    assertThat(isHeld(answered(3, 1, LONG), 1)).isTrue();
  }
}
