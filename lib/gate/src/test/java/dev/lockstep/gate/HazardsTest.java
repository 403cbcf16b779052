package dev.lockstep.gate;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Methods of newer JDKs, which the services of other tests cannot be compiled against. */
class HazardsTest {
  @ParameterizedTest
  @CsvSource({
    "java/time/format/DateTimeFormatter, ofLocalizedPattern, (Ljava/lang/String;), LOCALE",
    "java/text/ListFormat, getInstance, (), LOCALE",
    "java/text/ListFormat, getInstance, (Ljava/util/Locale;Ljava/text/ListFormat$Type;), ",
    "java/util/stream/Gatherers, mapConcurrent, (ILjava/util/function/Function;), THREAD",
    "java/util/concurrent/StructuredTaskScope, fork, (Ljava/lang/Runnable;), THREAD",
    "java/lang/IO, readln, (), IO",
    "java/lang/Math, pow, (DD), MATH",
    "java/lang/Math, powExact, (JI), "
  })
  void aMethodHasItsHazard(String owner, String name, String parameters, Hazard expected) {
    Call call = new Call(owner, name, parameters + "V", true, List.of(Flow.NONE.asInput()));
    assertThat(new Hazards().of(call).orElse(null)).isEqualTo(expected);
  }
}
