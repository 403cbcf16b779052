package dev.lockstep.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.cli.fixtures.ManualPage;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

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
          .forEach(
              text ->
                  all.add(Named.of(page + ": " + text.lines().findFirst().orElseThrow(), text)));
    }
    return all.stream();
  }

  /** Only the built jar has the manifest that starts the agent for H2. */
  @Test
  @EnabledIfSystemProperty(named = "guide.launcher", matches = "true")
  void aQueryThatDoublesATextEndsNoReplica() throws Exception {
    String chapter =
        """
        ```sh
        ./lockstep sql init shop --base-port 7000
        ./lockstep sql up shop
        rows="SELECT 'x' UNION ALL SELECT v || v FROM r"
        ! ./lockstep sql shell shop -e "WITH RECURSIVE r (v) AS ($rows) SELECT COUNT(v) FROM r"
        ./lockstep sql status shop
        ```
        """;
    assertThat(run("", chapter)).contains("SQLSTATE 53200");
  }
}
