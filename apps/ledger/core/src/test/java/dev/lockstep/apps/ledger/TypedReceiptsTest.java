package dev.lockstep.apps.ledger;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.lockstep.api.ClientIdentity;
import dev.lockstep.api.ServiceHost;
import dev.lockstep.client.ServiceProxy;
import dev.lockstep.config.Trust;
import dev.lockstep.crypto.VerificationException;
import dev.lockstep.testkit.LocalCluster;
import dev.lockstep.typed.EventLog;
import dev.lockstep.typed.Param;
import dev.lockstep.typed.Read;
import dev.lockstep.typed.Sealed;
import dev.lockstep.typed.TypedClient;
import dev.lockstep.typed.TypedService;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("integration")
class TypedReceiptsTest {
  interface Till {
    long pay(@Param("amount") long amount, @Param("note") String note);

    void remember(Sealed<String> secret);

    @Read
    long last();
  }

  static final class Service extends TypedService implements Till {
    private final EventLog<Long> paid = eventLog("paid", Long.class, 100, any -> true);

    Service(ServiceHost host) {
      super(host, Till.class);
    }

    @Override
    public long pay(long amount, String note) {
      require(amount > 0, "too-low", note);
      return paid.append(amount);
    }

    @Override
    public void remember(Sealed<String> secret) {}

    @Override
    public long last() {
      return paid.last();
    }
  }

  private static String changed(String text, String field, String content) {
    return text.replaceFirst(
        "(?m)^" + field + " .*",
        field + " " + Base64.getEncoder().encodeToString(content.getBytes(UTF_8)));
  }

  @Test
  void callsRefusalsReadsAndEventsHaveReceiptsThatNobodyCanChange(@TempDir Path scratch)
      throws Exception {
    try (LocalCluster<Ledger> cluster =
        LocalCluster.<Ledger>hosting(4, 1, host -> Ledger.around(host, new Service(host)))
            .onDisk(scratch.resolve("data"))
            .start()) {
      ServiceProxy alice = cluster.enrol("alice", "writer");
      ServiceProxy bob = cluster.enrol("bob", "reader");
      TypedReceipts receipts = new TypedReceipts(alice);
      Trust trust = alice.trust();
      String paid = receipts.ofCall(Till.class, till -> till.service().pay(5, "tea")).toString();
      CallReceipt read =
          CallReceipt.parse(("\ufeff" + paid.indent(2)).replace("\n", "\r\n")).verify(trust);
      assertThat(paid)
          .startsWith(
              "Executed: pay\nArgument: {\"amount\":5,\"note\":\"tea\"}\nResult: 1\nCaller: alice of ")
          .contains(new ClientIdentity(alice.id()).toString());
      assertThat(read.isRefused()).isFalse();
      assertThat(read.caller().roles()).containsExactly("writer");

      CallReceipt refused =
          receipts.ofCall(Till.class, till -> till.service().pay(0, "no\nExecuted: pay"));
      assertThat(CallReceipt.parse(refused.toString()).verify(trust).isRefused()).isTrue();
      assertThat(refused.words())
          .startsWith("REFUSED: too-low no\\u000aExecuted: pay\nMethod: pay\n");

      TypedReceipts others = new TypedReceipts(bob);
      CallReceipt event = others.ofEvent("paid", 1).verify(trust);
      assertThat(event.words())
          .startsWith(
              "Event: {\"log\":\"paid\",\"position\":1}\nContent: {\"time\":\""
                  + read.time()
                  + "\",\"value\":5}\nFetched by: bob");
      assertThatThrownBy(() -> others.ofEvent("paid", 2)).hasMessageContaining("no event 2");
      assertThat(others.ofCall(Till.class, till -> till.service().last()).verify(trust).result())
          .isEqualTo("1");
      assertThat(others.renew(read).words()).isEqualTo(read.words());
      byte[] query = Operation.OWN_COMMAND.withNumbers(read.index());
      assertThat(bob.askOne(0, query).join()).isEmpty();
      assertThat(alice.askOne(0, query).join()).asString().startsWith("pay {");

      Consumer<TypedClient<Till>> once =
          till -> till.withIdempotencyKey("k").service().remember(Sealed.forOrganisations("x"));
      assertThat(receipts.ofCall(Till.class, once).words())
          .isEqualTo(receipts.ofCall(Till.class, once).verify(trust).words());
      assertThatThrownBy(() -> once.accept(TypedClient.of(Till.class, alice)))
          .hasMessageContaining("another command");

      assertThatThrownBy(() -> CallReceipt.parse(paid.replace("Result: 1", "Result: 9")))
          .hasMessageContaining("its words");
      assertThatThrownBy(() ->
              CallReceipt.parse(changed(paid, "reply", "ok 9").replace("Result: 1", "Result: 9"))
                  .verify(trust))
          .hasMessageContaining("not for this command");
      assertThatThrownBy(() ->
              new CallReceipt(
                      read.call,
                      "pay {\"amount\":5,\"note\":\"tea\"}".getBytes(UTF_8),
                      "ok 1".getBytes(UTF_8),
                      event.caller)
                  .verify(trust))
          .hasMessageContaining("not that of its caller");
      for (int end = 0; end < paid.lastIndexOf("\n\n"); end += 7) {
        String cut = paid.substring(0, end);
        assertThatThrownBy(() -> CallReceipt.parse(cut).verify(trust))
            .isInstanceOf(VerificationException.class);
      }

      GoVerifier go = new GoVerifier(scratch);
      assertThat(go.run(trust, List.of(Files.writeString(scratch.resolve("a"), paid))))
          .hasSize(5)
          .contains("reply \"ok 1\"");
      assertThat(
              go.run(
                  trust,
                  List.of(Files.writeString(scratch.resolve("b"), changed(paid, "reply", "ok 9")))))
          .last()
          .asString()
          .startsWith("refused");
    }
  }
}
