package dev.lockstep.replica.execution;

import dev.lockstep.protocol.port.Delivery;
import dev.lockstep.replica.execution.ServiceWork.Batch;
import dev.lockstep.replica.execution.ServiceWork.Work;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** How much of a quick service's work the protocol loop executes itself. */
@NullMarked
final class InPlace {
  /** Commands of one turn that the loop executes: a fraction of a millisecond. */
  static final int COMMANDS = 1024;

  /** The same of their bytes and those of their replies; the last reply may go beyond. */
  static final int BYTES = 64 << 10;

  private InPlace() {}

  /** Bytes that its commands leave to their replies; less than 0 if it is not for the loop. */
  static long roomForReplies(List<Work> bundle) {
    long room = BYTES;
    int commands = 0;
    for (Work work : bundle) {
      if (!(work instanceof Batch batch)) {
        return -1;
      }
      for (Delivery.Command each : batch.delivery().commands()) {
        commands += each.request().commands();
        room -= each.request().operation().length();
      }
    }
    return commands <= COMMANDS ? room : -1;
  }
}
