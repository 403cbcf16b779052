package com.example.settlement;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.example.settlement.Settlement.Customer;
import com.example.settlement.Settlement.Netted;
import com.example.settlement.Settlement.Notice;
import com.example.settlement.Settlement.Offer;
import com.example.settlement.Settlement.Status;
import com.example.settlement.Settlement.Terms;
import com.example.settlement.Settlement.TradeId;
import dev.lockstep.api.Enrolment;
import dev.lockstep.api.ForbiddenException;
import dev.lockstep.api.Invoker;
import dev.lockstep.testkit.TestClock;
import dev.lockstep.testkit.TestContexts;
import dev.lockstep.testkit.TestHost;
import dev.lockstep.typed.Event;
import dev.lockstep.typed.EventReader;
import dev.lockstep.typed.RefusedException;
import dev.lockstep.typed.Sealed;
import dev.lockstep.typed.TypedClient;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

class SettlementServiceTest {
  private static final String BOND = "acme/bond";
  private static final Terms TERMS = new Terms("desk 4", 25);
  private static final Customer ADA = new Customer("Ada", "12 Mill Lane");
  private static final Sealed<Customer> BOB = Sealed.forSubject(new Customer("Bob", "1 Quay"), "b");

  private final TestHost host = new TestHost(Map.of());
  private final SettlementService service = new SettlementService(host);
  private final TestClock clock = new TestClock();
  private final TestContexts contexts = new TestContexts(clock);
  private final Settlement acme = client("acme");
  private final Settlement globex = client("globex");
  private final Settlement auditors = client("auditors");

  @BeforeEach
  void issueBonds() {
    acme.issue("bond", 100);
  }

  @AfterEach
  void closeHost() {
    host.close();
  }

  @Test
  void securitiesAndCashMoveTogetherOrNotAtAll() {
    assertRefused(
        "over-limit", () -> globex.accept(offer(acme, "acme", "1", "globex", 10, 2_000_000), BOB));
    assertRefused("short", () -> globex.accept(offer(acme, "acme", "2", "globex", 101, 5), BOB));
    assertEquals(100, acme.holding(BOND));
    assertEquals(Map.of(), auditors.positions());
    TradeId trade = offer(acme, "acme", "3", "globex", 10, 900);
    assertRefused("forbidden", () -> acme.accept(trade, BOB));
    globex.accept(trade, BOB);
    assertRefused("conflict", () -> globex.accept(trade, BOB));
    assertEquals(10, globex.holding(BOND));
    assertEquals(Map.of("acme", 900L, "globex", -900L), auditors.positions());
    assertThrows(ForbiddenException.class, acme::positions);
  }

  @Test
  void eachMemberGetsItsOwnTradesAndOneNetAmount() {
    globex.accept(offer(acme, "acme", "1", "globex", 10, 900), BOB);
    client("hooli").accept(offer(globex, "globex", "1", "hooli", 10, 1000), BOB);
    clock.advance(Duration.ofHours(2));
    assertEquals(List.of(new Netted("globex", 100)), feed("globex").subList(4, 5));
    assertEquals(
        List.of(3, 5, 3, 0, 7),
        Stream.of("acme", "globex", "hooli", "initech", "auditors")
            .map(each -> feed(each).size())
            .toList());
    assertEquals(Map.of(), auditors.positions());
  }

  @Test
  void termsAreForThePartiesAndACustomerIsErasable() {
    TradeId trade = offer(acme, "acme", "1", "globex", 10, 900);
    assertEquals(Optional.of(TERMS), globex.trade(trade).offer().terms().value());
    assertEquals(Optional.of(TERMS), auditors.trade(trade).offer().terms().value());
    assertEquals(Optional.empty(), globex.trade(trade).offer().customer().value());
    assertRefused("not-found", () -> client("hooli").trade(trade));
    assertEquals(Optional.of(ADA), acme.trade(trade).offer().customer().value());
    contexts.erase("acme", "c-17");
    assertEquals(Optional.empty(), acme.trade(trade).offer().customer().value());
  }

  @Test
  void versionTwoCancelsOffers() {
    TradeId trade = offer(acme, "acme", "1", "globex", 10, 900);
    assertRefused("unknown-method", () -> acme.cancel("1"));
    contexts.upgrade(service, 2);
    acme.cancel("1");
    assertEquals(Status.CANCELLED, globex.trade(trade).status());
    assertRefused("conflict", () -> globex.accept(trade, BOB));
  }

  private static TradeId offer(
      Settlement client, String seller, String number, String buyer, long quantity, long price) {
    client.offer(
        new Offer(
            number,
            buyer,
            BOND,
            quantity,
            price,
            Sealed.forOrganisations(TERMS, buyer, "auditors"),
            Sealed.forSubject(ADA, "c-17")));
    return new TradeId(seller, number);
  }

  private Invoker invoker(String organisation) {
    return contexts.invoker(
        service,
        organisation.equals("auditors")
            ? Enrolment.of(organisation, "carol", "reader", "auditor")
            : Enrolment.of(organisation, "desk", "writer"));
  }

  private Settlement client(String organisation) {
    return TypedClient.of(Settlement.class, invoker(organisation)).service();
  }

  private List<Notice> feed(String organisation) {
    return EventReader.of("feed", Notice.class, invoker(organisation)).page(0, 100).join().stream()
        .map(Event::value)
        .toList();
  }

  private static void assertRefused(String code, Executable call) {
    assertEquals(code, assertThrows(RefusedException.class, call).code());
  }
}
