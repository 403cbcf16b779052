package dev.lockstep.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.network.wire.ExceptionNotice;
import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.message.Outcome;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ExceptionVotesTest {
  private static final Digest READ = new Digest(0, 0, 0, 1);
  private static final Digest ORDERED = new Digest(0, 0, 0, 2);
  private static final long ID = 7;

  private final ExceptionVotes votes = new ExceptionVotes();

  private void notice(int replica, Digest request, String thrown) {
    votes.onNotice(replica, new ExceptionNotice(request, Map.of(3, thrown)).encode());
  }

  private void reply(int replica, Digest request) {
    votes.onMessage(
        replica,
        new Message.Reply(0, 1, 1, request, Outcome.EXECUTED, Digest.ZERO, Bytes.EMPTY, 1));
    votes.onReplied(ID, replica);
  }

  private void threw(int replica, Digest request, String thrown) {
    notice(replica, request, thrown);
    reply(replica, request);
  }

  @Test
  void aReplyThroughAContactComesBetweenANoticeAndItsReply() {
    notice(0, ORDERED, "E");
    votes.onCarried(new Message.Reply(0, 1, 1, READ, Outcome.EXECUTED, Digest.ZERO, null, 1));
    reply(0, ORDERED);
    assertThat(votes.finish(ID, 1)).isEqualTo(Map.of(3, "E"));
  }

  @Test
  void enoughReplicasMustNameTheSameClass() {
    threw(0, READ, "Lie");
    threw(1, READ, "E");
    threw(2, READ, "E");
    assertThat(votes.finish(ID, 2)).isEqualTo(Map.of(3, "E"));
    assertThat(votes.finish(ID, 2)).isEmpty();
  }

  @Test
  void aReplicaCountsOnce() {
    threw(0, READ, "Lie");
    threw(0, READ, "Lie");
    assertThat(votes.finish(ID, 2)).isEmpty();
  }

  @Test
  void aNoticeCountsOnlyForItsOwnRequestAndReply() {
    threw(0, READ, "E");
    reply(0, READ);
    notice(1, ORDERED, "E");
    reply(1, READ);
    assertThat(votes.finish(ID, 1)).isEmpty();
  }

  @Test
  void votesForAReadAreVoidOnceItIsOrdered() {
    threw(0, READ, "E");
    reply(1, ORDERED);
    assertThat(votes.finish(ID, 1)).isEmpty();
  }
}
