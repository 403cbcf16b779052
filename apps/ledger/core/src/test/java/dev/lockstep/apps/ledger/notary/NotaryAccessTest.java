package dev.lockstep.apps.ledger.notary;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.lockstep.api.CallKind;
import dev.lockstep.api.InvocationException;
import dev.lockstep.api.RequestVerifier;
import dev.lockstep.apps.ledger.Ledger;
import dev.lockstep.apps.ledger.LedgerClient;
import dev.lockstep.protocol.bytes.Encoder;
import dev.lockstep.protocol.view.Access;
import dev.lockstep.testkit.AccessTable;
import dev.lockstep.testkit.LocalCluster;
import dev.lockstep.testkit.TestHost;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class NotaryAccessTest {
  private static final StateRef STATE = NotaryRulesTest.state(1);
  private static final Transaction SPEND =
      new Transaction(NotaryRulesTest.id(1), List.of(STATE), List.of(), TimeWindow.ALWAYS);

  @Test
  void aClientWithoutTheRightCanReadButCannotGrowTheLedger() {
    try (LocalCluster<Ledger> cluster =
        LocalCluster.<Ledger>hosting(1, 0, host -> Ledger.around(host, new NotaryService(host)))
            .start()) {
      LedgerClient ledger = new LedgerClient(cluster.enrol("bob", Access.WRITER));
      NotaryClient notary = new NotaryClient(ledger);
      assertThat(notary.commit(SPEND)).isInstanceOf(Outcome.Forbidden.class);
      assertThatThrownBy(() -> ledger.call(new byte[1000])).isInstanceOf(InvocationException.class);
      assertThatThrownBy(() -> ledger.append(new byte[32])).isInstanceOf(InvocationException.class);
      assertThat(notary.consumed(STATE)).isEmpty();
      byte[] read = STATE.encodeTo(NotaryWire.Request.CONSUMER.start()).toByteArray();
      assertThat(cluster.client().invokeOrdered(read))
          .isEqualTo(ledger.invokeOrdered(read))
          .isEqualTo(NotaryWire.Status.NOT_FOUND.alone());
      assertThatThrownBy(() -> ledger.call(read)).hasMessageContaining("makes no entry");
      assertThat(ledger.size()).isZero();
    }
  }

  @Test
  void eachRoleMayDoOnlyItsOwn() {
    try (LocalCluster<Ledger> cluster =
        LocalCluster.<Ledger>hosting(1, 0, host -> Ledger.around(host, new NotaryService(host)))
            .managed()
            .parameter(NotaryParameters.CLIENTS, "c1-1")
            .start()) {
      LedgerClient ledger = new LedgerClient(cluster.client());
      NotaryClient notary = new NotaryClient(ledger);
      AccessTable<NotaryWire.Request> table =
          new AccessTable<>(cluster, () -> List.of(ledger.size(), notary.status()));
      for (NotaryWire.Request request : NotaryWire.Request.values()) {
        Encoder start = request.start();
        byte[] command =
            switch (request) {
              case COMMIT -> SPEND.command();
              case CONSUMER -> STATE.encodeTo(start).toByteArray();
              case COMMIT_TIME -> start.digest(SPEND.id().value()).toByteArray();
              case PERMISSION, STATUS -> start.toByteArray();
              case CHANGE, IMPORT -> start.raw(new byte[100]).toByteArray();
            };
        String[] roles =
            switch (request) {
              case COMMIT -> new String[0];
              case CONSUMER, COMMIT_TIME -> new String[] {"writer", "reader"};
              case PERMISSION, STATUS, CHANGE, IMPORT ->
                  new String[] {"writer", "reader", "monitor"};
            };
        table.check(request, CallKind.ORDERED, command, roles);
      }
      assertThat(ledger.size()).as("only the admin's commit made an entry").isOne();
      assertThat(notary.consumed(STATE)).as("the earlier list decides nothing").isPresent();
    }
  }

  @Test
  void aCommitWithoutAReceiptSaysThatItsInputsAreConsumed() {
    // Replicas without a disk sign nothing.
    try (LocalCluster<Ledger> cluster =
        LocalCluster.<Ledger>hosting(1, 0, host -> Ledger.around(host, new NotaryService(host)))
            .start()) {
      assertThatThrownBy(() -> new NotaryClient(new LedgerClient(cluster.client())).commit(SPEND))
          .hasMessageContaining(
              "is committed and its inputs are consumed, but there is no receipt yet");
    }
  }

  @Test
  void aListedClientMayCommitAndAppendButNotSendJunk() {
    RequestVerifier verifier =
        new NotaryService(new TestHost(Map.of(NotaryParameters.CLIENTS, "c1-1")));
    UUID listed = new UUID(1, 1);
    byte[] commit = SPEND.command();
    byte[] append = Arrays.copyOf(HexFormat.of().parseHex("ff4c454447455201"), 40);
    assertThat(List.of(commit, append)).allMatch(each -> verifier.isValid(listed, each));
    byte[] longRead = commit.clone();
    longRead[1] = (byte) NotaryWire.Request.CONSUMER.ordinal();
    assertThat(List.of(new byte[0], Arrays.copyOf(commit, commit.length + 1), longRead))
        .noneMatch(each -> verifier.isValid(listed, each));
  }
}
