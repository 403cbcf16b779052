package dev.lockstep.apps.contract;

import dev.lockstep.api.MessageContext;
import dev.lockstep.api.SortedStore;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;

/** The gas that each client has used in the current second of the group's time. */
@NullMarked
record GasBudgets(SortedStore store) {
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

  long used(MessageContext context) {
    return number(Keys.SECOND) == second(context)
        ? number(Keys.gas(context.client().toString()))
        : 0;
  }

  void add(MessageContext context, long gas) {
    if (number(Keys.SECOND) != second(context)) {
      List<byte[]> old = new ArrayList<>();
      store.scan(Keys.FIRST_GAS, Keys.AFTER_GAS, (key, value) -> old.add(key));
      old.forEach(store::delete);
      put(Keys.SECOND, second(context));
    }
    byte[] key = Keys.gas(context.client().toString());
    put(key, number(key) + gas);
  }
}
