package dev.lockstep.apps.contract;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.api.SortedStore;
import dev.lockstep.testkit.TestHost;
import java.lang.reflect.Proxy;
import java.util.Arrays;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Random;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class EmptyRangesTest {
  private static byte[] key(Random random) {
    byte[] key = new byte[1 + random.nextInt(2)];
    for (int i = 0; i < key.length; i++) {
      key[i] = (byte) random.nextInt(4);
    }
    return key;
  }

  private static byte[] keyOf(Map.Entry<byte[], byte[]> entry) {
    return entry == null ? null : entry.getKey();
  }

  @Test
  void findsWhatASortedSetFinds() {
    for (int seed = 0; seed < 200; seed++) {
      Random random = new Random(seed);
      SortedStore store = new TestHost(Map.of()).store();
      EmptyRanges ranges = new EmptyRanges(store);
      NavigableSet<byte[]> model = new TreeSet<>(Arrays::compareUnsigned);
      for (int step = 0; step < 100; step++) {
        byte[] key = key(random);
        if (random.nextInt(5) == 0) {
          store.put(key, key);
          ranges.written(key);
          model.add(key);
        } else {
          store.delete(key);
          model.remove(key);
        }
        byte[] from = key(random);
        byte[] to = key(random);
        TreeSet<byte[]> within = new TreeSet<>(model);
        within.removeIf(
            each ->
                Arrays.compareUnsigned(each, from) < 0 || Arrays.compareUnsigned(each, to) >= 0);
        if (random.nextBoolean()) {
          assertThat(keyOf(ranges.first(from, to))).isEqualTo(within.pollFirst());
        } else {
          assertThat(keyOf(ranges.last(from, to))).isEqualTo(within.pollLast());
        }
      }
    }
  }

  @Test
  void aContractScansNoRangeTwice() {
    SortedStore store = new TestHost(Map.of()).store();
    int[] scans = {0};
    SortedStore counted =
        (SortedStore)
            Proxy.newProxyInstance(
                SortedStore.class.getClassLoader(),
                new Class<?>[] {SortedStore.class},
                (proxy, method, arguments) -> {
                  scans[0]++;
                  return method.invoke(store, arguments);
                });
    ContractStorage storage = new ContractStorage(counted, "k0", false);
    for (byte i = 0; i < 100; i++) {
      assertThat(storage.first(i == 0 ? null : new byte[] {i}, null, i % 2 == 0)).isNull();
    }
    assertThat(scans[0]).isOne();
  }
}
