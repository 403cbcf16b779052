package dev.lockstep.replica.execution;

import dev.lockstep.protocol.message.Request;
import dev.lockstep.protocol.message.ServiceResult;
import dev.lockstep.protocol.port.Delivery;
import org.jspecify.annotations.NullMarked;

/** Hears what a replica's service does, on the executing thread. Not part of the API. */
@NullMarked
public interface ExecutionListener {
  /** Before the commands of a batch, also of one that is executed tentatively. */
  void beforeBatch(Delivery delivery);

  /** A batch is both executed and delivered. The state may be one that is not verified yet. */
  default void onExecuted(long instance, boolean isVerified) {}

  default void onRead(Request read, ServiceResult result) {}
}
