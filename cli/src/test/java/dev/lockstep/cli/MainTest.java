package dev.lockstep.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Command;

class MainTest {

  private final StringWriter out = new StringWriter();
  private final StringWriter err = new StringWriter();

  private int run(CommandLine command, String... args) {
    return command
        .setOut(new PrintWriter(out, true))
        .setErr(new PrintWriter(err, true))
        .execute(args);
  }

  private int run(String... args) {
    return run(Main.commandLine(), args);
  }

  @Test
  void helpListsTheCommands() {
    assertThat(run("--help")).isZero();
    assertThat(out.toString()).contains("Usage: lockstep").contains("sim");
    assertThat(err.toString()).isEmpty();
  }

  @Test
  void helpHasEachCommandUnderOneHeading() {
    run("--help");
    assertThat(commandsIn(out.toString()))
        .containsExactlyElementsOf(Main.commandLine().getSubcommands().keySet());
    String[] sections = out.toString().split("\\R\\R");
    assertThat(sections).hasSize(7);
    assertThat(sections[5]).startsWith("Clients and applications:");
    assertThat(commandsIn(sections[5]))
        .as("a core command needs a place in HelpSection")
        .isSubsetOf(Applications.all().stream().flatMap(each -> each.names().stream()).toList());
  }

  private static List<String> commandsIn(String help) {
    return Pattern.compile("(?m)^  ([a-z][a-z-]*)")
        .matcher(help)
        .results()
        .map(row -> row.group(1))
        .toList();
  }

  @Test
  void readsOnlyTheCommandThatIsNamed() {
    Set<String> all = Main.commandLine("--help").getSubcommands().keySet();
    assertThat(all).hasSizeGreaterThan(20);
    for (String name : all) {
      assertThat(Main.commandLine(name, "--help").getSubcommands().keySet())
          .as(name)
          .isEqualTo(name.equals("completion") ? all : Set.of(name));
    }
  }

  @Test
  void versionIsOneLine() {
    assertThat(run("--version")).isZero();
    assertThat(out.toString()).matches("lockstep \\d+\\.\\d+\\.\\S+ \\(commit \\w+\\)\\R");
    assertThat(err.toString()).isEmpty();
  }

  @Test
  void unknownOptionIsReportedInOneLine() {
    assertThat(run("--nonsense")).isEqualTo(2);
    assertThat(err.toString()).startsWith("lockstep: ").contains("--nonsense").hasLineCount(1);
    assertThat(out.toString()).isEmpty();
  }

  @Test
  void unknownOptionOfCommandIsReportedInOneLine() {
    assertThat(run("sim", "--nonsense")).isEqualTo(2);
    assertThat(err.toString())
        .startsWith("lockstep: ")
        .contains("--nonsense")
        .contains("lockstep sim --help")
        .hasLineCount(1);
    assertThat(out.toString()).isEmpty();
  }

  @Test
  void missingCommandIsReportedInOneLine() {
    assertThat(run()).isEqualTo(2);
    assertThat(err.toString()).startsWith("lockstep: Missing command.").hasLineCount(1);
    assertThat(out.toString()).isEmpty();
  }

  @Test
  void defectIsReportedWithoutStackTrace() {
    CommandLine command = Main.commandLine().addSubcommand(new Broken());
    assertThat(run(command, "broken")).isEqualTo(70);
    assertThat(err.toString()).contains("Internal error").contains("oops").hasLineCount(1);
    assertThat(out.toString()).isEmpty();
  }

  @Command(name = "broken")
  static final class Broken implements Runnable {
    @Override
    public void run() {
      throw new IllegalStateException("oops");
    }
  }

  /** What the C locale makes of two different letters is the same. */
  @Test
  void refusesArgumentsThatAreNoText() {
    StringWriter err = new StringWriter();
    CommandLine command = Main.commandLine().setErr(new PrintWriter(err));
    assertThat(Main.areText(new String[] {"kv", "c", "put", "ä", "1"}, command)).isTrue();
    assertThat(Main.areText(new String[] {"kv", "c", "put", "\uFFFD\uFFFD", "1"}, command))
        .isFalse();
    assertThat(err.toString()).contains("LC_ALL=C.UTF-8").hasLineCount(1);
  }
}
