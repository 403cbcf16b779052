package dev.lockstep.protocol.replica.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.message.Batch;
import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.protocol.message.OpenSession;
import dev.lockstep.protocol.message.Request;
import dev.lockstep.protocol.message.ServiceResult;
import dev.lockstep.protocol.message.TentativeReply;
import dev.lockstep.protocol.message.Testimony;
import dev.lockstep.protocol.port.Checkpoint;
import dev.lockstep.protocol.port.Delivery;
import dev.lockstep.protocol.port.Execution;
import dev.lockstep.protocol.replica.PartFixture;
import dev.lockstep.protocol.replica.admission.Pushes;
import dev.lockstep.protocol.replica.admission.ReadBarrier;
import dev.lockstep.protocol.replica.admission.Replies;
import dev.lockstep.protocol.replica.admission.StaleReads;
import dev.lockstep.protocol.replica.facts.Slot;
import dev.lockstep.protocol.replica.requests.RequestBudgets;
import dev.lockstep.protocol.rules.ProgressRule;
import dev.lockstep.protocol.rules.TentativeRule;
import dev.lockstep.protocol.state.ReplyCache;
import dev.lockstep.protocol.state.SessionId;
import dev.lockstep.protocol.view.Limits;
import dev.lockstep.protocol.view.Policy;
import dev.lockstep.protocol.view.View;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class RunAheadTest implements Execution {
  private static final ClientId ALICE = new ClientId(0, 1);
  private static final long SESSION = SessionId.of(1, 0);

  private final PartFixture facts =
      PartFixture.voting(
          1,
          View.genesis(
              View.Mode.BYZANTINE,
              4,
              List.of(1, 1, 1, 1),
              1,
              Limits.defaults(View.RequestAuthentication.VOUCHED)
                  .with(Policy.DEFAULT.withReplies(Policy.Replies.TENTATIVE))));
  private final ReplyCache held = new ReplyCache(facts.view.limits());
  private final Replies replies = new Replies(1, facts.views, facts.log, facts.voice, held, facts);
  private final RunAhead ahead =
      new RunAhead(
          facts.views,
          facts.out,
          facts.log,
          facts.window,
          facts.regency,
          facts.voice,
          facts.pool,
          facts.sessions,
          new ExecutionQueue(
              facts.views, held, replies, new Pushes(facts.voice, ProgressRule.STANDARD, facts)),
          replies,
          new ReadBarrier(
              facts.clock,
              facts.out,
              facts.window,
              facts.voice,
              facts.timeouts,
              held,
              replies,
              new StaleReads(facts.clocks, facts.peers),
              new RequestBudgets(8, 1 << 20, 1, 1),
              TentativeRule.STANDARD,
              this),
          TentativeRule.STANDARD,
          this);
  private final List<String> asked = new ArrayList<>();

  @BeforeEach
  void openSession() {
    Request open =
        new Request(
            Request.Kind.OPEN, ALICE, 0, 0, new OpenSession(1, 1_000_000, 0).encode(), Bytes.EMPTY);
    facts.sessions.deliver(batch(1, open), List.of(open));
    facts.append();
  }

  private static Batch batch(long instance, Request request) {
    return new Batch(
        new Batch.Header(0, instance, instance, Digest.ZERO, 0, Digest.ZERO),
        List.of(request.reference()));
  }

  private Slot lock(long instance, long regency, Request.Kind kind, long sequence) {
    Request request = new Request(kind, ALICE, SESSION, sequence, Bytes.EMPTY, Bytes.EMPTY);
    Batch batch = batch(instance, request);
    Slot slot = facts.window.open(instance);
    facts.values.add(slot, batch);
    facts.pool.supply(request, false);
    slot.lock = new Testimony.Lock(regency, batch.digest());
    advance();
    return slot;
  }

  private void advance() {
    ahead.advance(instance -> true);
  }

  @Test
  void runsOnlyAnUnbrokenSequenceOfLocks() {
    lock(3, 0, Request.Kind.ORDERED, 2);
    assertThat(asked).isEmpty();

    lock(2, 0, Request.Kind.ORDERED, 1);

    assertThat(asked).containsExactly("run 2", "run 3");
  }

  @Test
  void waitsWhileResultsAreUnknownOrFillTheCache() {
    for (int sequence = 1; sequence <= 3; sequence++) {
      lock(sequence + 1, 0, Request.Kind.ORDERED, sequence);
    }
    assertThat(asked).containsExactly("run 2", "run 3");
    Bytes all = new Bytes(new byte[facts.view.limits().replyCacheBytes()]);
    ahead.onRanAhead(2, List.of(new ServiceResult(all, Digest.ZERO)));
    advance();
    assertThat(asked).containsExactly("run 2", "run 3");
  }

  @Test
  void stopsAtWhatIsNotPlain() {
    lock(2, 0, Request.Kind.CLOSE, 1);
    lock(2, 0, Request.Kind.ORDERED, 2);
    lock(2, 0, Request.Kind.ORDERED, 1);
    lock(3, 0, Request.Kind.ORDERED, 1);
    lock(4, 0, Request.Kind.ORDERED, 2);

    assertThat(asked).containsExactly("run 2");
  }

  @Test
  void repliesWhenAllLocksAreDurableAndAgainWhenTheyAreRenewed() {
    Slot first = lock(2, 0, Request.Kind.ORDERED, 1);
    lock(3, 0, Request.Kind.ORDERED, 2).isLockDurable = true;
    ahead.onRanAhead(2, List.of(ServiceResult.EMPTY));
    ahead.onRanAhead(3, List.of(ServiceResult.EMPTY));
    advance();
    assertThat(facts.replies).isEmpty();

    first.isLockDurable = true;
    advance();
    facts.regency.install(1);
    lock(3, 1, Request.Kind.ORDERED, 2);
    assertThat(facts.replies).hasSize(2);
    lock(2, 1, Request.Kind.ORDERED, 1);

    assertThat(facts.replies)
        .extracting(reply -> ((TentativeReply) reply).regency())
        .containsExactly(0L, 0L, 1L, 1L);
    assertThat(asked).containsExactly("run 2", "run 3");
  }

  @Test
  void anotherLockUndoesItsInstanceAndAllAbove() {
    lock(2, 0, Request.Kind.ORDERED, 1);
    lock(3, 0, Request.Kind.ORDERED, 2);
    facts.regency.install(1);

    lock(2, 1, Request.Kind.CLOSE, 1);

    assertThat(asked).containsExactly("run 2", "run 3", "roll back 2");
  }

  @Test
  void undoesEverythingBeforeAStateIsInstalled() {
    lock(2, 0, Request.Kind.ORDERED, 1);

    ahead.install(null);

    assertThat(asked).containsExactly("run 2", "roll back 2", "install");
  }

  @Override
  public boolean canRunAhead() {
    return true;
  }

  @Override
  public void runAhead(Delivery delivery) {
    asked.add("run " + delivery.instance());
  }

  @Override
  public void rollBack(long instance) {
    asked.add("roll back " + instance);
  }

  @Override
  public void deliver(Delivery delivery) {
    asked.add("deliver " + delivery.instance());
  }

  @Override
  public void read(ClientId client, Request request, int replier) {
    asked.add("read");
  }

  @Override
  public void snapshot(long instance) {
    asked.add("snapshot");
  }

  @Override
  public void install(Checkpoint checkpoint) {
    asked.add("install");
  }
}
