package dev.lockstep.sql.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.sql.message.Ordering;
import dev.lockstep.sql.message.SessionMessage.Answer;
import dev.lockstep.sql.message.SqlResult;
import dev.lockstep.sql.message.StepResult;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class AnswersTest {
  private final Answers answers = new Answers();

  private static Answer answer(int attempt, int index, long count) {
    return new Answer(
        7, attempt, index, 0, new StepResult.Done(SqlResult.ofCount(count), Ordering.NONE));
  }

  private List<Answer> held() throws SQLException {
    List<Answer> held = new ArrayList<>();
    for (Answers.Event next = answers.nextOrNull(System.nanoTime());
        next != null;
        next = answers.nextOrNull(System.nanoTime())) {
      held.add(next.answerOrNull());
    }
    return held;
  }

  @Test
  void ofAReplicaThatAnswersWithoutEndTheFirstWordIsHeld() throws SQLException {
    answers.expect(List.of(1), 0, 3);
    for (int count = 0; count < 1000; count++) {
      answers.onAnswer(1, answer(0, 3, count));
    }
    assertThat(held()).containsExactly(answer(0, 3, 0));

    answers.expect(List.of(1), 0, 3);
    answers.onAnswer(1, answer(0, 3, 5));
    assertThat(held()).containsExactly(answer(0, 3, 5));
  }

  @Test
  void whatWasNotAskedIsNotHeld() throws SQLException {
    answers.expect(List.of(1), 0, 3);
    answers.onAnswer(2, answer(0, 3, 0));
    answers.onAnswer(1, answer(1, 3, 0));
    answers.onAnswer(1, answer(0, 4, 0));
    answers.expectNone();
    answers.onAnswer(1, answer(0, 3, 0));
    assertThat(held()).isEmpty();
  }
}
