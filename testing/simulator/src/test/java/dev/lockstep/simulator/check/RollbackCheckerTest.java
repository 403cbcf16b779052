package dev.lockstep.simulator.check;

import static dev.lockstep.simulator.check.CheckFixture.assertViolation;
import static dev.lockstep.simulator.check.CheckFixture.batch;
import static dev.lockstep.simulator.check.CheckFixture.put;
import static org.assertj.core.api.Assertions.assertThatCode;

import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.message.Batch;
import dev.lockstep.protocol.record.Record;
import dev.lockstep.simulator.Sighting;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class RollbackCheckerTest {
  private final RollbackChecker checker = new RollbackChecker();
  private final Batch old = batch(1, 0, Digest.ZERO, put(1));

  @BeforeEach
  void runAhead() {
    checker.saw(0, new Sighting.Persisting(1, 0, new Record.Locked(1, 0, old.digest())));
    checker.saw(0, new Sighting.RanAhead(1, 1));
  }

  private void voteInRegency1(Batch batch) {
    checker.saw(0, new Sighting.Persisting(1, 0, new Record.Wrote(1, 1, batch, List.of())));
    checker.saw(0, new Sighting.Held(1, 0, 0, 0));
  }

  private Batch fresh() {
    Batch.Header was = old.header();
    return new Batch(
        new Batch.Header(
            was.view(), was.instance(), was.timestampMicros(), was.nonceSeed(), 1, was.ancestor()),
        old.references());
  }

  @Test
  void aBoundValueStays() {
    assertThatCode(() -> voteInRegency1(old)).doesNotThrowAnyException();
  }

  @Test
  void aFreedValueMustBeUndone() {
    assertViolation("I22", () -> voteInRegency1(fresh()));
  }

  @Test
  void undoingItIsEnough() {
    checker.saw(0, new Sighting.RanAhead(1, 0));
    assertThatCode(() -> voteInRegency1(fresh())).doesNotThrowAnyException();
  }
}
