package dev.lockstep.sql.server.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.lockstep.services.command.ByteReader;
import dev.lockstep.services.command.RefusedException;
import dev.lockstep.sql.message.SqlCommand;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** A commit in parts is put together within bounds, also across a checkpoint. */
class CommitPartsTest {
  private static final UUID CLIENT = new UUID(1, 1);
  private static final UUID OTHER = new UUID(2, 2);
  private static final int LARGEST = CommitParts.COMMIT_BYTES_MAX;

  private final CommitParts parts = new CommitParts();

  private static SqlCommand.Part part(long transaction, int offset, int total) {
    return new SqlCommand.Part(transaction, offset, total, new byte[] {(byte) offset}, false);
  }

  @Test
  void partsOutlastACheckpoint() throws RefusedException {
    assertThat(parts.add(CLIENT, part(1, 0, 2), 0)).isEmpty();
    CommitParts loaded = new CommitParts();
    loaded.read(new ByteReader(CommitParts.joined(parts.encode())));

    assertThat(loaded.add(OTHER, part(1, 1, 2), 0)).isNull();
    assertThat(loaded.add(CLIENT, part(1, 1, 2), 0)).containsExactly(0, 1);
    assertThat(loaded.add(CLIENT, part(1, 1, 2), 0)).isNull();
  }

  @Test
  void oneClientLeavesRoomAndASilentOneLosesIt() throws RefusedException {
    assertThat(parts.add(CLIENT, part(1, 0, LARGEST), 0)).isEmpty();

    assertThat(parts.add(CLIENT, part(2, 0, 2), 0)).isNull();
    assertThat(parts.add(OTHER, part(1, 0, LARGEST), 1)).isEmpty();
    assertThat(parts.add(OTHER, part(2, 0, 2), 1)).isNull();

    parts.expire(CommitParts.SILENCE_MICROS + 1);

    assertThat(parts.add(CLIENT, part(1, 1, LARGEST), 2)).isNull();
    assertThat(parts.add(OTHER, part(1, 1, LARGEST), 2)).isEmpty();
    assertThat(parts.add(CLIENT, part(2, 0, 2), 2)).isEmpty();
  }

  @Test
  void aPartThatFitsNoCommitIsRefused() {
    for (SqlCommand.Part part :
        List.of(
            part(1, 0, LARGEST + 1),
            part(1, -1, 5),
            part(1, Integer.MAX_VALUE, 5),
            new SqlCommand.Part(1, 0, 0, new byte[0], false))) {
      assertThatThrownBy(() -> parts.add(CLIENT, part, 0)).isInstanceOf(RefusedException.class);
    }
  }
}
