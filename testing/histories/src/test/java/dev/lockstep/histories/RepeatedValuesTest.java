package dev.lockstep.histories;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** Histories of one register to which clients write the same three values again and again. */
class RepeatedValuesTest {
  private static final int CLIENTS = 8;

  private final History history = new History();

  /** Appends a linearizable history in which about so many writes have an unknown outcome. */
  private void appendCorrect(int operations, int unknown) {
    SplittableRandom random = new SplittableRandom(1);
    History.Call[] calls = new History.Call[CLIENTS];
    Long[] answers = new Long[CLIENTS];
    long value = 0;
    for (int started = 0, open = 0; started < operations || open > 0; ) {
      int client = random.nextInt(CLIENTS);
      History.Call call = calls[client];
      if (call == null) {
        if (started < operations) {
          boolean write = random.nextBoolean();
          calls[client] =
              history.invoked(
                  write ? KvOperation.put(0, 1 + random.nextInt(3)) : KvOperation.get(0));
          started++;
          open++;
        }
      } else if (random.nextInt(operations) < unknown) {
        history.unknown(call); // before or after it took effect
        calls[client] = null;
        answers[client] = null;
        open--;
      } else if (answers[client] == null) {
        answers[client] = KvModel.answer(call.operation(), value);
        value = KvModel.after(call.operation(), value);
      } else {
        history.returned(call, answers[client]);
        calls[client] = null;
        answers[client] = null;
        open--;
      }
    }
  }

  private void read(long value) {
    history.returned(history.invoked(KvOperation.get(0)), value);
  }

  /** Writes 4, 5, and 4 again; during the last write, reads see 4 and then the given value. */
  private void appendValueThatReturns(long secondRead) {
    history.acknowledged(history.invoked(KvOperation.put(0, 4)));
    history.acknowledged(history.invoked(KvOperation.put(0, 5)));
    History.Call last = history.invoked(KvOperation.put(0, 4));
    read(4);
    read(secondRead);
    history.acknowledged(last);
  }

  @Test
  void longHistoryIsLinearizable() {
    appendCorrect(200_000, 0);
    appendValueThatReturns(4);
    assertThat(history.violation()).isEmpty();
  }

  @Test
  void longHistoryWithUnknownOutcomesIsLinearizable() {
    appendCorrect(200_000, 30);
    appendValueThatReturns(4);
    assertThat(history.violation()).isEmpty();
  }

  @Test
  void readThatGoesBackIsFoundAfterUnknownOutcomes() {
    appendCorrect(5_000, 16);
    appendValueThatReturns(5);
    assertThat(history.violation()).get().asString().contains("is not linearizable");
  }

  @Test
  void readThatGoesBackIsFoundAtTheEndOfALongHistory() {
    appendCorrect(200_000, 0);
    appendValueThatReturns(5);
    assertThat(history.violation()).get().asString().contains("is not linearizable");
  }
}
