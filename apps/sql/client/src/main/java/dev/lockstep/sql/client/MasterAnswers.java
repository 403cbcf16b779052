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

  /** Whether a result can be that of a step. */
  static boolean isPossible(StepResult result, SqlStep step) {
    if (!(step instanceof SqlStep.Checked checked)) {
      return isFinal(result, step);
    }
    return switch (result) {
      case StepResult.NeedsRanges needs ->
          !needs.counts().isEmpty() && needs.counts().size() <= IDS_MAX;
      case StepResult.NeedsIds needs ->
          !needs.sources().isEmpty() && needs.sources().size() <= IDS_MAX;
      default -> isFinal(result.visible(), checked.step());
    };
  }

  private static boolean isFinal(StepResult result, SqlStep step) {
    if (result instanceof StepResult.Failed) {
      return true;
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
