package dev.lockstep.sql.client;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.lockstep.sql.message.SqlStatement;
import dev.lockstep.sql.message.SqlStep;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class CrowdsTest {
  /** Who waits in vain exceeds the test's time. */
  private Crowds crowds = new Crowds(100_000);

  private Crowds.Place join(Object... values) {
    SqlStatement statement = SqlStatement.of("UPDATE a SET b = b + ? WHERE id = ?", values);
    return crowds.join(new SqlStep.Execute(statement, List.of()));
  }

  private static void begin(Crowds.Place place, int millis) throws InterruptedException {
    place.awaitTurn(System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis));
    place.begun();
  }

  private Crowds.Place enter(Object... values) throws InterruptedException {
    Crowds.Place place = join(values);
    begin(place, 99_000);
    return place;
  }

  private static CompletableFuture<Void> beginning(Crowds.Place place) {
    return CompletableFuture.runAsync(
        () -> {
          try {
            begin(place, 99_000);
          } catch (InterruptedException e) {
            throw new IllegalStateException(e);
          }
        },
        task -> new Thread(task).start());
  }

  private static void assertWaits(CompletableFuture<Void> beginning) {
    assertThatThrownBy(() -> beginning.get(100, TimeUnit.MILLISECONDS))
        .isInstanceOf(TimeoutException.class);
  }

  /** Two at the same account, and one at another, with the same amount as one of them. */
  private void quarrel() throws InterruptedException {
    Crowds.Place one = enter(100, 1);
    Crowds.Place two = enter(200, 1);
    Crowds.Place three = enter(100, 3);
    one.leave(true);
    two.conflict(1);
    two.leave(false);
    three.leave(true);
  }

  @Test
  void nobodyWaitsBeforeThereIsAConflict() throws InterruptedException {
    for (int i = 0; i < 1000; i++) {
      enter(100, 1);
    }
  }

  @Test
  void thoseAtTheSameRowTakeTurnsInTheirOrder() throws Exception {
    quarrel();
    Crowds.Place first = enter(1, 7);
    Crowds.Place second = join(2, 7);
    Crowds.Place third = join(3, 7);
    CompletableFuture<Void> secondBegins = beginning(second);
    CompletableFuture<Void> thirdBegins = beginning(third);
    enter(1, 8);
    assertWaits(secondBegins);
    first.leave(true);
    secondBegins.get();
    second.conflict(1);
    begin(second, 99_000);
    assertWaits(thirdBegins);
    second.leave(false);
    thirdBegins.get();
  }

  /** Whoever holds two connections and waits for himself must not do so for ever. */
  @Test
  void nobodyWaitsForLong() throws Exception {
    crowds = new Crowds(100);
    quarrel();
    enter(1, 7);
    enter(2, 7);
  }

  @Test
  void thoseThatNeverConflictAgainAreLetIn() throws Exception {
    quarrel();
    for (int i = 0; i < 3; i++) {
      Crowds.Place one = enter(1, 7);
      Crowds.Place two = join(2, 7);
      begin(two, 20);
      one.leave(true);
      two.leave(true);
    }
    enter(1, 7);
    enter(2, 7);
  }

  /** Those who take turns never meet, and could not find out that they need not. */
  @Test
  void whatWasLearnedIsDoubtedAfterAWhile() throws Exception {
    quarrel();
    for (int i = 0; i < 16; i++) {
      enter(1, 7).leave(true);
    }
    enter(1, 7);
    enter(2, 7);
  }

  @Test
  void conflictsWithOtherKindsOfTransactionsChangeNothing() throws Exception {
    quarrel();
    for (int i = 0; i < 10; i++) {
      Crowds.Place loser = enter(1, 7);
      enter(2, 8).leave(true);
      loser.conflict(1);
      loser.leave(false);
    }
    Crowds.Place first = enter(1, 7);
    CompletableFuture<Void> second = beginning(join(2, 7));
    assertWaits(second);
    first.leave(true);
    second.get();
  }

  @Test
  void aTurnEndsWhenItsCommitIsSentUnlessVouchersWillBeAskedFor() throws Exception {
    quarrel();
    Crowds.Place first = enter(1, 7);
    first.committing(false);
    Crowds.Place second = enter(2, 7);
    first.committed(true);

    CompletableFuture<Void> third = beginning(join(3, 7));
    second.committing(false);
    assertWaits(third);
    second.committing(true);
    third.get();
  }
}
