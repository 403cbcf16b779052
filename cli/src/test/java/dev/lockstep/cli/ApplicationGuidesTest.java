package dev.lockstep.cli;

import dev.lockstep.cli.fixtures.ManualPage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Runs the shell blocks of the pages on applications, several owners and large state. */
@Tag("slow")
@Timeout(600)
class ApplicationGuidesTest extends ShellBlocks {
  static Stream<Named<String>> chapters() throws IOException {
    List<Named<String>> all = new ArrayList<>();
    for (String page :
        List.of(
            "applications/attestations.md",
            "operate/membership.md",
            "operate/large-state.md",
            "applications/ledger.md",
            "applications/contracts.md",
            "applications/secrets.md",
            "applications/notary.md",
            "applications/shards.md")) {
      split(ManualPage.DOCS.resolve(page))
          .filter(text -> BLOCK.matcher(text).find())
          .forEach(text ->
              all.add(Named.of(page + ": " + text.lines().findFirst().orElseThrow(), text)));
    }
    return all.stream();
  }

  /** All founders are replaced, a manager's key is stolen, and all data is lost. */
  @Test
  void aNotaryOutlivesItsFounders() throws Exception {
    String script = Files.readString(Path.of("src/test/resources/ten-years-of-a-notary.sh"));
    run("", "```sh\n" + script + "```");
  }
}
