package dev.lockstep.cli.lab.growth;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class GrowthTableTest {
  private final GrowthTable table = new GrowthTable("kv", 100);

  private void add(String item, double... micros) {
    for (double each : micros) {
      table.add(item, "Java", false, new GrowthTable.Figure(each, 50));
    }
  }

  @Test
  void marksWhatMoreThanDoubles() {
    add("put", 10, 20, 10, 20);
    add("queue", 10, 50, 10, 50);
    add("read", 10, 10, 10, 30);
    for (int stage = 0; stage < 4; stage++) {
      table.add("put", "Java", true, new GrowthTable.Figure(900, 50));
    }
    assertThat(table.toString().lines())
        .contains(
            "| put (delay) | Java | 900 | 900 | 900 | 900 | baseline | 50, 50 |  |",
            "| put | Java | 10 | 20 | 10 | 20 | baseline | 50, 50 |  |",
            "| queue | Java | 10 | 50 | 10 | 50 | 2.5 | 50, 50 | **5.0 times with size** |",
            "| read | Java | 10 | 10 | 10 | 30 | 1.5 | 50, 50 | **3.0 times with size** **3.0 times with age** |");
  }
}
