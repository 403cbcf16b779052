package dev.lockstep.cli.options;

import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine;
import picocli.CommandLine.Help;
import picocli.CommandLine.Model.UsageMessageSpec;

/** The headings of {@code lockstep --help}, each with its commands in their order. */
@NullMarked
public enum HelpSection {
  RUN("Create and run a group", "demo new init up status down replica completion"),
  MAINTAIN(
      "Change and repair a group",
      "view leader may-stop roll upgrade replay repair log backup restore"),
  ACCESS("Organisations and access", "grant organisation proposals approve withdraw"),
  KEYS(
      "Keys and certificates",
      "client-cert client-revoke client-authority replica-keygen replica-tls-key manager-keygen passphrase trust keyring erase"),
  /** Also takes every command that no section names. */
  APPLICATIONS("Clients and applications", "call gateway console kv map"),
  MEASURE("Measure and test", "bench compare timeline torture soak sim plan lab");

  /** Within a section, the commands that it does not name come last, by name. */
  public static final Comparator<String> ORDER =
      Comparator.comparing(HelpSection::of)
          .thenComparingInt(HelpSection::position)
          .thenComparing(Comparator.naturalOrder());

  private final String heading;
  private final List<String> commands;

  HelpSection(String heading, String commands) {
    this.heading = heading;
    this.commands = List.of(commands.split(" "));
  }

  private static HelpSection of(String command) {
    return Stream.of(values())
        .filter(section -> section.commands.contains(command))
        .findFirst()
        .orElse(APPLICATIONS);
  }

  private static int position(String command) {
    int index = of(command).commands.indexOf(command);
    return index < 0 ? Integer.MAX_VALUE : index;
  }

  /** Replaces the flat list of this command alone. */
  public static void install(CommandLine main) {
    main.getHelpSectionMap().remove(UsageMessageSpec.SECTION_KEY_COMMAND_LIST_HEADING);
    main.getHelpSectionMap().put(UsageMessageSpec.SECTION_KEY_COMMAND_LIST, HelpSection::render);
  }

  private static String render(Help help) {
    StringBuilder text = new StringBuilder();
    for (HelpSection section : values()) {
      Map<String, Help> own = new LinkedHashMap<>(help.subcommands());
      own.values().removeIf(command -> of(command.commandSpec().name()) != section);
      if (!own.isEmpty()) {
        text.append(help.createHeading("%n%s:%n", section.heading)).append(help.commandList(own));
      }
    }
    return text.toString();
  }
}
