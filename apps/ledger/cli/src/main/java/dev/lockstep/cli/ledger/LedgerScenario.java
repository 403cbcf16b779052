package dev.lockstep.cli.ledger;

import dev.lockstep.api.ServiceHost;
import dev.lockstep.apps.ledger.LedgerClient;
import dev.lockstep.apps.ledger.TypedReceipts;
import dev.lockstep.cli.growth.Rig;
import dev.lockstep.cli.growth.Scenario;
import dev.lockstep.typed.StoredMap;
import dev.lockstep.typed.TypedClient;
import dev.lockstep.typed.TypedService;
import java.nio.file.Files;
import org.jspecify.annotations.NullMarked;

/** A ledger with its receipts, mirror and audit, in the growth benchmark. */
@NullMarked
public final class LedgerScenario implements Scenario {
  /** The service in the ledger. */
  public interface Tally {
    long add(long amount);
  }

  /** Keeps a sum. */
  public static final class Service extends TypedService implements Tally {
    private final StoredMap<String, Long> sums = map("sums", String.class, Long.class);

    public Service(ServiceHost host) {
      super(host, Tally.class);
    }

    @Override
    public long add(long amount) {
      long sum = sums.get("").orElse(0L) + amount;
      sums.put("", sum);
      return sum;
    }
  }

  private static final String SERVICE = " --service=" + Service.class.getName();
  private static final int CALLS = 5000;

  /** Made by the service loader. */
  public LedgerScenario() {}

  @Override
  public String name() {
    return "ledger";
  }

  @Override
  public int size() {
    return 10_000;
  }

  @Override
  public void found(Rig rig) throws Exception {
    rig.init("init g --replicas=1 --ledger --parameter=ledger.auditors=all");
    rig.lockstep("up g" + SERVICE);
  }

  /** A ledger deletes nothing. */
  @Override
  public void resize(Rig rig, int from, int to) throws Exception {
    TypedClient<Tally> client = TypedClient.of(Tally.class, rig.proxy());
    rig.all(from, to, i -> client.callAsync(tally -> tally.add(1)));
  }

  @Override
  public void measure(Rig rig, int size) throws Exception {
    LedgerClient ledger = new LedgerClient(rig.proxy());
    TypedReceipts receipts = new TypedReceipts(rig.proxy());
    rig.steps("call", Rig.Via.JAVA, CALLS, () -> {}, () -> resize(rig, 0, CALLS));
    rig.calls("old receipt", Rig.Via.JAVA, i -> ledger.receiptAsync(Rig.spread(i, size)));
    rig.each(
        "call with receipt", () -> receipts.ofCall(Tally.class, tally -> tally.service().add(1)));
    rig.calls(
        "call with receipt", Rig.Via.HTTP, i -> rig.http("POST", "/v1/service/add/receipt", "1"));
    String out = Files.createTempDirectory(rig.folder(), "out").getFileName() + "/";
    rig.command("call with receipt", 1, "call g add 1 --receipt=" + out + "receipt");
    rig.lockstep("trust g " + out + "trust");
    String trust = " --trust=" + out + "trust";
    rig.command("verification", 1, "ledger verify " + out + "receipt" + trust);
    int entries = (int) ledger.size();
    rig.command("mirror, per entry", entries, "ledger mirror g " + out + "mirror --commands");
    rig.command("audit, per entry", entries, "ledger audit " + out + "mirror" + trust + SERVICE);
  }
}
