package dev.lockstep.cli.cluster;

import dev.lockstep.api.Invoker;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/** Calls the service inside a ledger, and gets the receipt afterwards. For one thread. */
@NullMarked
public interface Receipts extends Invoker {
  /** The receipt of the last ordered call, in the form that {@code ledger verify} reads. */
  String lastReceipt();

  /**
   * The readable receipt of one call of a typed service. Any thread.
   *
   * @param through an invoker of its proxy
   * @param call makes that call through the invoker that it gets
   */
  String ofTypedCall(Invoker through, Consumer<Invoker> call);

  /** The same with commands that go through another invoker of its proxy. */
  default Receipts through(Invoker calls) {
    return this;
  }
}
