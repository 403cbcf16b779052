package dev.lockstep.sql.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.services.command.ByteReader;
import dev.lockstep.services.command.ByteWriter;
import dev.lockstep.services.command.RefusedException;
import dev.lockstep.sql.server.engine.RowChanges;
import dev.lockstep.sql.server.engine.RowLock;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** A checkpoint keeps recent locks exactly, and forgets no conflict of older ones. */
class CommitHistoryTest {
  private static final RowLock WRITE = new RowLock("t", RowLock.WHOLE, RowLock.Mode.WRITE);

  private static boolean conflicts(CommitHistory history, long key, long version) {
    RowChanges changes = new RowChanges();
    changes.locks().add(new RowLock("t", key, RowLock.Mode.UPDATE));
    return history.hasPassed(
        new StatementEffect(
            version, true, true, false, Set.of("t"), Set.of(), changes, List.of(), null));
  }

  @Test
  void onlyOldLocksCountForTheirWholeTable() throws RefusedException {
    CommitHistory written = new CommitHistory();
    for (long version = 1; version <= CommitHistory.RECENT_MAX + 3; version++) {
      written.add(Set.of(WRITE.on(2 * version + 1)), version, 7);
    }
    written.condense(Set.of("t"));
    ByteWriter out = new ByteWriter();
    written.write(out);
    CommitHistory history = new CommitHistory();
    history.read(new ByteReader(out.toByteArray()));

    assertThat(conflicts(history, 1, 3)).isFalse();
    assertThat(conflicts(history, 9, 3)).isTrue();
    assertThat(conflicts(history, 1, 2)).isTrue();
  }
}
