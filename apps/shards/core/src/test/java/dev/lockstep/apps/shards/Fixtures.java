package dev.lockstep.apps.shards;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.lockstep.services.kv.KeyValueService;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;

/** Keys, ranges and services for the tests. */
final class Fixtures {
  private Fixtures() {}

  static byte[] bytes(String text) {
    return text.getBytes(UTF_8);
  }

  /** A null end is no end. */
  static KeyRange range(String from, String to) {
    return KeyRange.of(bytes(from), to == null ? null : bytes(to));
  }

  /** A store whose slices hold about two small entries, so that little data makes many slices. */
  static Partitionable withSmallSlices(KeyValueService store) {
    KeyValuePartitions real = new KeyValuePartitions(store);
    return (Partitionable)
        Proxy.newProxyInstance(
            Fixtures.class.getClassLoader(),
            KeyValuePartitions.class.getInterfaces(),
            (proxy, method, arguments) -> {
              try {
                return method.getName().equals("exportRange")
                    ? real.exportRange((KeyRange) arguments[0], 70)
                    : method.invoke(real, arguments);
              } catch (InvocationTargetException e) {
                throw e.getCause();
              }
            });
  }
}
