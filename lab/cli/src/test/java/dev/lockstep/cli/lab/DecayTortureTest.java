package dev.lockstep.cli.lab;

import dev.lockstep.testsupport.Sizes;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
@Timeout(900)
class DecayTortureTest {
  @ParameterizedTest
  @ValueSource(strings = {"heap", "disk"})
  void allDisksDecayAndNothingIsLost(String store) throws Exception {
    TortureCommandTest.survives(
        "torture",
        "--kill-all",
        "--decay",
        "--store",
        store,
        "--rounds",
        "" + Sizes.of(3, 6),
        "--json");
  }
}
