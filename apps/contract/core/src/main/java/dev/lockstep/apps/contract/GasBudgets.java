package dev.lockstep.apps.contract;

import dev.lockstep.api.MessageContext;
import dev.lockstep.api.SortedStore;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;

/**
 * The gas that each client has used in the current second of the group's time.
 *
 * @param forgiven how much of that is forgotten with each second that passes. The rest counts
 *     again, so that calls above the budget do not raise a client's average.
 */
@NullMarked
record GasBudgets(SortedStore store, long forgiven) {
  private static long second(MessageContext context) {
    return TimeUnit.MICROSECONDS.toSeconds(context.timestampMicros());
  }

  private long number(byte[] key) {
    byte[] value = store.get(key);
    return value == null ? 0 : ByteBuffer.wrap(value).getLong();
  }

  private void put(byte[] key, long number) {
    store.put(key, ByteBuffer.allocate(Long.BYTES).putLong(number).array());
  }

  /** What remains of gas that was used by the stored second. The time may have been set back. */
  private long remaining(long gas, MessageContext context) {
    long seconds = Math.abs(second(context) - number(Keys.SECOND));
    return seconds > gas / forgiven ? 0 : gas - seconds * forgiven;
  }

  long used(MessageContext context) {
    return remaining(number(Keys.gas(context.client().toString())), context);
  }

  void add(MessageContext context, long gas) {
    if (number(Keys.SECOND) != second(context)) {
      List<Map.Entry<byte[], byte[]>> old = new ArrayList<>();
      store.scan(Keys.FIRST_GAS, Keys.AFTER_GAS, (key, value) -> old.add(Map.entry(key, value)));
      for (Map.Entry<byte[], byte[]> each : old) {
        long debt = remaining(ByteBuffer.wrap(each.getValue()).getLong(), context);
        if (debt == 0) {
          store.delete(each.getKey());
        } else {
          put(each.getKey(), debt);
        }
      }
      put(Keys.SECOND, second(context));
    }
    byte[] key = Keys.gas(context.client().toString());
    put(key, number(key) + gas);
  }
}
