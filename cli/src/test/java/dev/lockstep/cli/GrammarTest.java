package dev.lockstep.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.cli.fixtures.GroupTest;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** What all commands have in common, including those of each registered application. */
@Tag("integration")
class GrammarTest extends GroupTest {
  static Stream<CommandSpec> commands() {
    return below(Main.commandLine().getCommandSpec());
  }

  private static Stream<CommandSpec> below(CommandSpec parent) {
    return parent.subcommands().values().stream()
        .map(CommandLine::getCommandSpec)
        .flatMap(each -> Stream.concat(Stream.of(each), below(each)));
  }

  static String line(CommandSpec command) {
    return command.qualifiedName().substring("lockstep ".length());
  }

  @Test
  void theFolderMayFollowOrPrecedeTheVerb() throws IOException {
    startOne("");
    group.ok("kv put @g a 1");
    group.ok("kv @g put b 2");
    group.ok("kv --timeout 60 put @g -- --key 3");
    assertThat(group.ok("kv range --limit 2 --timeout=60 @g"))
        .contains("--key", "a")
        .hasLineCount(2);
    assertThat(group.json("view show @g --timeout 60"))
        .isNotEmpty()
        .isEqualTo(group.json("view @g show"));
    assertThat(group.ok("log verify @g/replica-0")).isNotEmpty();
    assertThat(group.ok("kv put --help")).contains("lockstep kv put DIR");
    assertThat(group.refused("kv count")).contains("DIR");
  }

  @Test
  void initWarnsOfARequestLimitThatNoChangeFits() {
    assertThat(group.ok("init @small --request-bytes 1KiB")).contains("too small for changes");
    assertThat(group.ok("init @usual")).doesNotContain("too small");
  }

  @Test
  void everyReportHasJson() {
    assertThat(
            commands()
                .filter(each -> each.subcommands().isEmpty() && each.findOption("--listen") == null)
                .filter(each ->
                    each.name().matches("status|show|list|history|verify|audit|check|replay|bench")
                        || each.usageMessage()
                            .description()[0]
                            .matches("(Show|List|Verify|Check) .*"))
                .filter(each -> each.findOption("--json") == null)
                .map(GrammarTest::line))
        .isEmpty();
  }

  @Test
  void aLedgerReportsInJson() throws IOException {
    startOne("--ledger");
    int index = group.json("ledger append @g @g/cluster.yaml").required("index").asInt();
    assertThat(group.json("ledger mirror @g @m").required("entries").asInt()).isEqualTo(index + 1);
    assertThat(group.json("ledger quota @g 1GiB --propose @p").required("pending").asBoolean())
        .isTrue();
    assertThat(group.json("ledger quota @g 1GiB").required("quota_bytes").asInt())
        .isEqualTo(1 << 30);
  }

  @Test
  void anInitOffersExactlyTheOptionsThatItAccepts() {
    List<String> wrong = new ArrayList<>();
    int made = 0;
    for (CommandSpec init :
        commands()
            .filter(each -> each.findOption("--store") != null && each.name().startsWith("init"))
            .toList()) {

      List<String> tried = new ArrayList<>(List.of("--store=disk", "--durability=async"));
      init.options().stream()
          .filter(each -> each.arity().max() == 0)
          .map(OptionSpec::longestName)
          .forEach(tried::add);
      for (String option : tried) {
        boolean accepted = group.run(line(init) + " @" + made++ + " " + option).code() == 0;
        if (accepted == init.findOption(option.split("=")[0]).hidden()) {
          wrong.add(line(init) + " " + option);
        }
      }
    }
    assertThat(made).isPositive();
    assertThat(wrong).isEmpty();
  }
}
