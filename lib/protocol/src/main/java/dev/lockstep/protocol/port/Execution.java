package dev.lockstep.protocol.port;

import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.protocol.message.Request;
import dev.lockstep.protocol.replica.Replica;
import dev.lockstep.protocol.view.View;

/** The service. It works in the order of these calls, behind the protocol. */
public interface Execution {
  /**
   * Execute; answer with {@link Replica#onExecuted}, in the order of the instances. After a restart
   * without a checkpoint, delivery starts again from instance 1.
   */
  void deliver(Delivery delivery);

  /** Execute a read on the state as it is; answer with {@link Replica#onRead}. */
  void read(ClientId client, Request request, int replier);

  /**
   * Keep the state of the service as it is when this instance has been executed and nothing after
   * it: the content of a checkpoint. Called after {@link #deliver} of the instance and before the
   * next; the service may have executed it already. The state may be streamed to storage while
   * execution goes on, if the service can do that.
   */
  void snapshot(long instance);

  /** Whether the service supports {@link #runAhead} and {@link #rollBack} (RULES 42). */
  default boolean canRunAhead() {
    return false;
  }

  /**
   * Keep the state, and execute the next batch before it is decided; answer with {@link
   * Replica#onRanAhead}. A later {@link #deliver} of the instance only confirms it, and is answered
   * with the same results. A {@link #snapshot} holds no batch that is not confirmed.
   */
  default void runAhead(Delivery delivery) {
    throw new UnsupportedOperationException("the service cannot run ahead");
  }

  /**
   * Undo the unconfirmed batches from this instance on; answer with {@link Replica#onRolledBack}.
   */
  default void rollBack(long instance) {
    throw new UnsupportedOperationException("the service cannot run ahead");
  }

  /**
   * All pieces are stored: let the service take up that state, after all that was delivered before;
   * answer with {@link Replica#onInstalled}. Nothing is delivered in between.
   */
  void install(Checkpoint checkpoint);

  /**
   * Whether the service's code can take a state of one view through an instance of the same or the
   * next one (RULES 49). If not, the replica waits for a later state.
   */
  default boolean canExecute(View state, View next) {
    return true;
  }
}
