package dev.lockstep.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.cli.fixtures.Commands;
import dev.lockstep.cli.options.Quantities;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;

class QuantitiesTest {
  @Test
  void unitsAndPlainNumbersAreTaken() {
    assertThat(new Quantities.Seconds().convert("90")).isEqualTo(90);
    assertThat(new Quantities.Seconds().convert("1.5min")).isEqualTo(90);
    assertThat(new Quantities.Millis().convert("2s")).isEqualTo(2_000);
    assertThat(new Quantities.Days().convert("48 h")).isEqualTo(2);
    assertThat(new Quantities.Bytes().convert("4KiB")).isEqualTo(4_096);
  }

  @ParameterizedTest
  @CsvSource({
    "soon,neither a whole number of seconds nor a number with the unit",
    "1500ms,not a whole number of seconds",
    "99999d,too large",
    "9999999999,too large"
  })
  void anythingElseGetsOneLine(String text, String why) {
    Commands.Output result = Commands.run("up", "nowhere", "--timeout", text);
    assertThat(result.code()).isEqualTo(2);
    assertThat(result.err()).contains("--timeout", "'" + text + "' is " + why).hasLineCount(1);
  }

  @Test
  void everyOptionThatCountsTimeOrBytesTakesUnits() {
    List<OptionSpec> counting =
        options(Main.commandLine())
            .filter(option -> option.auxiliaryTypes()[0] != String.class)
            .filter(option ->
                option.paramLabel().matches("S|SECONDS|DAYS|BYTES|.*=MS")
                    || option.longestName().matches("--(seconds|days|timeout|.+-bytes)"))
            .filter(option -> !option.typeInfo().isBoolean())
            .toList();
    assertThat(counting)
        .hasSizeGreaterThan(30)
        .allSatisfy(option ->
            assertThat(option.converters())
                .as(option.command().qualifiedName() + " " + option.longestName())
                .anyMatch(each -> each.getClass().getEnclosingClass() == Quantities.class));
  }

  private static Stream<OptionSpec> options(CommandLine command) {
    return Stream.concat(
        command.getCommandSpec().options().stream(),
        command.getSubcommands().values().stream().flatMap(QuantitiesTest::options));
  }
}
