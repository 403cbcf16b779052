package dev.lockstep.cli.secret;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.cli.fixtures.GroupTest;
import dev.lockstep.testsupport.Await;
import java.nio.file.Files;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("integration")
class SecretResumeTest extends GroupTest {
  @Test
  void onlyAStateThatMembersStandForResumesWithoutAnOption() throws Exception {
    group.ok("secret init @g --base-port " + group.basePort());
    group.edit("g/cluster.yaml", text -> text.replaceFirst("(?m)^  period: .*", "  period: 10"));
    group.ok("up @g");
    Await.until(
        "a checkpoint",
        () -> {
          group.ok("secret list @g");
          return Files.readString(group.log())
              .matches("(?s).*replica 0 instance \\d+: took a checkpoint.*");
        });
    group.ok("backup @g/replica-0 @unvouched --no-vouchers");
    group.ok("backup @g/replica-0 @vouched");
    Files.writeString(group.path("value"), "v");
    assertThat(group.ok("secret put @g key @value")).contains("version 1 ");
    loseData(0, 1, 2, 3);
    restore("@vouched", "");
    assertThat(group.ok("secret resume @g")).contains("can be read");
    group.ok("secret put @g key @value");
    group.refused("secret put @g key @value --if-version 1");
    group.ok("secret get @g key --out @read");
    assertThat(group.path("read")).hasContent("v");

    loseData(0, 1, 2, 3);
    restore("@unvouched", "--accept-unvouched");
    assertThat(group.refused("secret resume @g")).contains("--compare-with");
    assertThat(group.ok("secret resume @g --accept-unvouched")).contains("can be read");
  }
}
