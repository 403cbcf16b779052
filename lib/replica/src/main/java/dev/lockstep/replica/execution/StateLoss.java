package dev.lockstep.replica.execution;

import dev.lockstep.api.Recoverable;
import dev.lockstep.protocol.message.ServiceResult;
import dev.lockstep.protocol.port.Delivery;
import dev.lockstep.replica.execution.ServiceWork.Result;
import dev.lockstep.replica.execution.ServiceWork.Work;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Keeps work away from a service whose store has lost its entries, until another state is installed
 * (RULES 50). The core hears of the loss first, and says nothing of the empty results that follow.
 * On the executing thread.
 */
@NullMarked
final class StateLoss {
  private final @Nullable StoredState stored;
  private final Consumer<Result> results;
  private final Runnable onLost;
  private volatile boolean isLost;

  /** The listener drops what the executor holds of the lost state. */
  StateLoss(Recoverable state, Consumer<Result> results, Runnable onLost) {
    stored = state instanceof StoredState withStore ? withStore : null;
    this.results = results;
    this.onLost = onLost;
  }

  /** Whether the state is lost. If that is news, the state is given up. */
  boolean look() {
    if (stored != null && stored.isLost()) {
      stored.store().abandon();
      isLost = true;
      results.accept(new ServiceWork.StateLost());
      onLost.run();
    }
    return isLost;
  }

  /** Whether the state was lost at the last check. Any thread. */
  boolean isLost() {
    return isLost;
  }

  /** Runs a step unless the state is lost. Returns whether it ran to its end. */
  boolean attempt(Runnable step) {
    return !look() && run(step);
  }

  /** Does the work with this step, or answers in its place. */
  void attempt(Work work, Runnable step) {
    boolean needsState = !(work instanceof ServiceWork.Install);
    if ((look() && needsState) || !run(step)) {
      standIn(work);
    }
  }

  /** The service has taken up another state. Returns false if that is lost already. */
  boolean onInstalled() {
    isLost = false;
    return !look();
  }

  private boolean run(Runnable step) {
    try {
      step.run();
      return true;
    } catch (RuntimeException | Error e) {
      // The service may have wrapped what the store threw.
      if (stored == null || !stored.isLost()) {
        throw e;
      }
      look();
      return false;
    }
  }

  private void standIn(Work work) {
    if (work instanceof ServiceWork.Batch batch) {
      Delivery delivery = batch.delivery();
      results.accept(new ServiceWork.Executed(delivery.instance(), empty(delivery), List.of()));
    } else if (work instanceof ServiceWork.RunAhead ahead) {
      Delivery delivery = ahead.delivery();
      results.accept(new ServiceWork.RanAhead(delivery.instance(), empty(delivery)));
    } else if (work instanceof ServiceWork.RollBack rollBack) {
      results.accept(rollBack);
    } else if (work instanceof ServiceWork.Query query) {
      results.accept(new ServiceWork.Throttled(query, true));
    } else if (work instanceof ServiceWork.Install install) {
      results.accept(new ServiceWork.Installed(install.instance(), false));
    }
  }

  private static List<ServiceResult> empty(Delivery delivery) {
    return Collections.nCopies(delivery.commands().size(), ServiceResult.EMPTY);
  }
}
