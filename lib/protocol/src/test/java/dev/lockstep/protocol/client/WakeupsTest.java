package dev.lockstep.protocol.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.protocol.message.Request;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class WakeupsTest {
  @Test
  void theFirstIsTheEarliestInWhateverOrderTimesAreSet() {
    Wakeups wakeups = new Wakeups();
    Random random = new Random(1);
    List<Pending> all =
        LongStream.range(0, 12)
            .mapToObj(number -> new Pending(number, new Session(1), Request.Kind.ORDERED, null))
            .toList();
    for (int i = 0; i < 10_000; i++) {
      wakeups.set(
          all.get(random.nextInt(all.size())),
          random.nextBoolean() ? Long.MAX_VALUE : i / 4 + random.nextInt(6));
      Pending earliest =
          all.stream()
              .filter(each -> each.wakeAt != Long.MAX_VALUE)
              .min(
                  Comparator.<Pending>comparingLong(each -> each.wakeAt)
                      .thenComparingLong(each -> each.number))
              .orElse(null);
      assertThat(wakeups.firstOrNull()).isSameAs(earliest);
    }
  }
}
