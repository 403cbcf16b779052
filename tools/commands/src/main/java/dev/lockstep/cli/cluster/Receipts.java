package dev.lockstep.cli.cluster;

import dev.lockstep.api.Invoker;
import org.jspecify.annotations.NullMarked;

/** Calls the service inside a ledger, and gets the receipt afterwards. For one thread. */
@NullMarked
public interface Receipts extends Invoker {
  /** The receipt of the last ordered call, in the form that {@code ledger verify} reads. */
  String lastReceipt();

  /** The same with commands that go through another invoker of its proxy. */
  default Receipts through(Invoker calls) {
    return this;
  }
}
