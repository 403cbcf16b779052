package dev.lockstep.sql.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.lockstep.sql.message.SqlCommand;
import dev.lockstep.sql.message.SqlReply;
import dev.lockstep.sql.server.commit.SkippedCommands;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A replica never serves a replay that differs from what was acknowledged. */
@Timeout(120)
@Tag("integration")
class ReplayTest {
  private static final String UPDATE = "update t set v = v + 1";

  @TempDir Path data;

  private SqlCommand colliding;
  private SqlCommand insert;

  private LoneReplica started(String... skipped) throws Exception {
    LoneReplica replica = LoneReplica.start(data, skipped);

    replica.run("create table t (id int primary key, v int)", "insert into t values (1, 10)");
    return replica;
  }

  /** Only the first run finds a key free. */
  private void acknowledgeWhatCannotBeRepeated() throws Exception {
    try (LoneReplica first = started()) {
      first.alter("delete from t");
      colliding =
          LoneCommittee.commitOf(first.committee.lead("insert into t values (1, 20)", 1000));
      first.order(colliding);
      insert = LoneCommittee.commitOf(first.committee.lead("insert into t values (2, 0)", 1000));
      first.order(insert);
    }
  }

  private static String commandIn(String message) {
    Matcher name = Pattern.compile("sql skip DIR (\\S+)'").matcher(message);
    assertThat(name.find()).as(message).isTrue();
    return name.group(1);
  }

  @Test
  void theSameRowsAreReplayedWithoutComplaint() throws Exception {
    for (int start = 0; start < 2; start++) {
      try (LoneReplica replica = started()) {
        replica.run(UPDATE);
        assertThat(replica.rows("select v from t")).isEqualTo("[[11]]");
        assertThat(replica.stops).isEmpty();
      }
    }
  }

  @Test
  void rowsThatDoNotFitStopTheReplicaUntilTheCommandIsSkipped() throws Exception {
    acknowledgeWhatCannotBeRepeated();
    String command;
    try (LoneReplica again = started()) {
      assertThat(again.order(colliding)).isInstanceOf(SqlReply.Broken.class);
      assertThat(again.run("select v from t")).isInstanceOf(SqlReply.Broken.class);
      assertThat(again.stops)
          .singleElement()
          .asString()
          .contains("does not give what was acknowledged");
      command = commandIn(again.stops.get(0));
    }

    try (LoneReplica skipping = started(command)) {
      skipping.order(colliding);
      skipping.order(insert);
      assertThat(skipping.rows("select v from t order by id")).isEqualTo("[[10], [0]]");
      assertThat(skipping.stops).isEmpty();
    }
  }

  @Test
  void theListOfSkippedCommandsIsReadAsEditorsSaveIt() throws IOException {
    Files.writeString(data.resolve(SkippedCommands.FILE), "\uFEFF7-0badf00d \r\n\r\n");
    SkippedCommands.add(data, "12-00000001");
    assertThat(SkippedCommands.read(data)).containsExactlyInAnyOrder("7-0badf00d", "12-00000001");

    Files.writeString(data.resolve(SkippedCommands.FILE), "seven");
    assertThatThrownBy(() -> SkippedCommands.read(data))
        .hasMessageContaining("one command on each line");
  }
}
