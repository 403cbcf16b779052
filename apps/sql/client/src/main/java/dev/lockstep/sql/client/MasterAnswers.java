package dev.lockstep.sql.client;

import dev.lockstep.sql.message.SqlStep;
import dev.lockstep.sql.message.StepResult;
import org.jspecify.annotations.NullMarked;

/** What a correct master may answer. */
@NullMarked
final class MasterAnswers {
  /** Values that one step may be given one by one, and sequences that it may draw from. */
  private static final int IDS_MAX = 10_000;

  private MasterAnswers() {}

  /**
   * Whether a result can be that of a step.
   *
   * @param hasIds whether the step has the values that the master asked for
   */
  static boolean isPossible(StepResult result, SqlStep step, boolean hasIds) {
    if (step instanceof SqlStep.Checked checked) {
      if (result instanceof StepResult.NeedsRanges needs) {
        return !hasIds && !needs.counts().isEmpty() && needs.counts().size() <= IDS_MAX;
      } else if (result instanceof StepResult.Wrote wrote) {
        return isPossible(wrote.result(), checked.step(), true);
      }
      return isPossible(result, checked.step(), hasIds);
    }
    if (result instanceof StepResult.Failed) {
      return true;
    } else if (result instanceof StepResult.NeedsIds needs) {
      return !hasIds
          && (step instanceof SqlStep.Execute || step instanceof SqlStep.Batch)
          && !needs.sources().isEmpty()
          && needs.sources().size() <= IDS_MAX;
    } else if (step instanceof SqlStep.Batch batch) {
      return result instanceof StepResult.Batch done
          && (done.failureOrNull() == null
              ? done.results().size() == batch.statements().size()
              : done.results().size() <= batch.statements().size());
    }
    return step instanceof SqlStep.Describe
        ? result instanceof StepResult.Described
        : result instanceof StepResult.Done;
  }
}
