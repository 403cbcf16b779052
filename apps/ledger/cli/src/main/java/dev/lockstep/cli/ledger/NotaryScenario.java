package dev.lockstep.cli.ledger;

import dev.lockstep.apps.ledger.LedgerClient;
import dev.lockstep.apps.ledger.notary.NotaryClient;
import dev.lockstep.apps.ledger.notary.StateRef;
import dev.lockstep.apps.ledger.notary.TimeWindow;
import dev.lockstep.apps.ledger.notary.Transaction;
import dev.lockstep.apps.ledger.notary.TxId;
import dev.lockstep.cli.growth.Rig;
import dev.lockstep.cli.growth.Scenario;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** The notary, in the growth benchmark. */
@NullMarked
public final class NotaryScenario implements Scenario {
  private static final int CALLS = 2000;

  private long committed;

  /** Made by the service loader. */
  public NotaryScenario() {}

  @Override
  public String name() {
    return "notary";
  }

  @Override
  public int size() {
    return 10_000;
  }

  private static StateRef state(long transaction, int index) {
    return new StateRef(TxId.of(ByteBuffer.allocate(32).putLong(transaction).array()), index);
  }

  private Transaction next() {
    List<StateRef> inputs = List.of(state(committed, 0), state(committed, 1));
    return new Transaction(
        state(++committed, 0).transaction(), inputs, List.of(), TimeWindow.ALWAYS);
  }

  @Override
  public void found(Rig rig) throws Exception {
    rig.init("notary init g --replicas=1 --heap=2GiB");
    rig.lockstep("up g");
  }

  /** A notary deletes nothing. */
  @Override
  public void resize(Rig rig, int from, int to) throws Exception {
    LedgerClient ledger = new LedgerClient(rig.proxy());
    rig.all(from, to, i -> ledger.callAsync(next().command()));
  }

  @Override
  public void measure(Rig rig, int size) throws Exception {
    NotaryClient notary = new NotaryClient(new LedgerClient(rig.proxy()));
    rig.steps("commit", Rig.Via.JAVA, CALLS, () -> {}, () -> resize(rig, 0, CALLS));
    rig.each("commit with receipt", () -> notary.commit(next()));
    rig.each("look-up", () -> notary.consumed(state(0, 0)));
    rig.command("look-up", 1, "notary consumed g " + state(0, 0));
  }
}
