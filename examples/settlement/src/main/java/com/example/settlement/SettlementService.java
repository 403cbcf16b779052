package com.example.settlement;

import dev.lockstep.api.ServiceHost;
import dev.lockstep.typed.EventLog;
import dev.lockstep.typed.RefusedException;
import dev.lockstep.typed.Sealed;
import dev.lockstep.typed.StoredMap;
import dev.lockstep.typed.Timers;
import dev.lockstep.typed.TypedService;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * Settles each trade at once, and nets the cash at the end of a cycle. The group says who the
 * members are, so this code has no list of them.
 */
@NullMarked
public final class SettlementService extends TypedService implements Settlement {
  private static final String AUDITORS = "auditors";
  private static final String CYCLE = "cycle";
  private static final long CREDIT_LIMIT = 1_000_000;
  private static final long MAX_AMOUNT = 1_000_000_000_000L;

  /** A group has at most this many organisations. */
  private static final int MEMBERS = 128;

  private record Holding(String member, String security) {}

  private final StoredMap<Holding, Long> holdings = map("holdings", Holding.class, Long.class);
  private final StoredMap<String, Long> cash = map("cash", String.class, Long.class);
  private final StoredMap<TradeId, Trade> trades = map("trades", TradeId.class, Trade.class);
  private final Timers<String> netting = timers("netting", String.class, cycle -> net());
  private final EventLog<Notice> feed =
      eventLog("feed", Notice.class, 1_000_000, reader -> true, this::concernsCaller);
  private final Duration cycleLength;

  public SettlementService(ServiceHost host) {
    super(host, Settlement.class);
    cycleLength = Duration.parse(host.parameters().getOrDefault(CYCLE, "PT1H"));
  }

  private String member() {
    return enrolment().organisation();
  }

  private boolean concernsCaller(Notice notice) {
    return enrolment().hasRole(AUDITOR)
        || (notice instanceof Netted netted && netted.member().equals(member()))
        || (notice instanceof Changed changed
            && List.of(changed.trade().id().seller(), changed.trade().offer().buyer())
                .contains(member()));
  }

  private static void requireAmount(long amount) {
    require(amount > 0 && amount <= MAX_AMOUNT, "invalid-argument", "an amount is out of range");
  }

  @Override
  public String issue(String name, long quantity) {
    requireAmount(quantity);
    Holding own = new Holding(member(), member() + "/" + name);
    require(!holdings.containsKey(own), "conflict", "that security exists");
    holdings.put(own, quantity);
    return own.security();
  }

  @Override
  public void offer(Offer offer) {
    requireAmount(offer.quantity());
    requireAmount(offer.price());
    require(
        offer.terms().readers().containsAll(List.of(offer.buyer(), AUDITORS)),
        "invalid-argument",
        "seal the terms for the buyer and the auditors");
    TradeId id = new TradeId(member(), offer.number());
    require(!trades.containsKey(id), "conflict", "that number is taken");
    change(new Trade(id, offer, Status.OFFERED, Optional.empty()));
  }

  @Override
  public void accept(TradeId trade, Sealed<Customer> customer) {
    Offer offer = openOffer(trade);
    require(offer.buyer().equals(member()), "forbidden", "only the buyer accepts");
    // The first trade begins a cycle. If one is over, asking for its timer nets it first.
    if (netting.get(CYCLE).isEmpty()) {
      netting.set(CYCLE, now().plus(cycleLength));
    }
    deliver(trade.seller(), offer.security(), -offer.quantity());
    deliver(offer.buyer(), offer.security(), offer.quantity());
    pay(trade.seller(), offer.price());
    pay(offer.buyer(), -offer.price());
    change(new Trade(trade, offer, Status.SETTLED, Optional.of(customer)));
  }

  @Override
  public void cancel(String number) {
    TradeId id = new TradeId(member(), number);
    change(new Trade(id, openOffer(id), Status.CANCELLED, Optional.empty()));
  }

  private Offer openOffer(TradeId id) {
    Trade found = trade(id);
    require(found.status() == Status.OFFERED, "conflict", "that offer is no longer open");
    return found.offer();
  }

  private void change(Trade trade) {
    trades.put(trade.id(), trade);
    feed.append(new Changed(trade));
  }

  private void deliver(String member, String security, long quantity) {
    Holding holding = new Holding(member, security);
    long next = holdings.get(holding).orElse(0L) + quantity;
    require(next >= 0, "short", "the seller lacks the securities");
    holdings.put(holding, next);
  }

  private void pay(String member, long amount) {
    long next = cash.get(member).orElse(0L) + amount;
    require(next >= -CREDIT_LIMIT, "over-limit", "the buyer would exceed its credit limit");
    cash.put(member, next);
  }

  /** Tells each member its one payment for the cycle. */
  private void net() {
    while (cash.size() > 0) {
      positions()
          .forEach((member, amount) -> {
            feed.append(new Netted(member, amount));
            cash.remove(member);
          });
    }
  }

  @Override
  public Trade trade(TradeId trade) {
    return trades
        .get(trade)
        .filter(found -> concernsCaller(new Changed(found)))
        .orElseThrow(() -> new RefusedException("not-found", "you have no such trade"));
  }

  @Override
  public long holding(String security) {
    return holdings.get(new Holding(member(), security)).orElse(0L);
  }

  @Override
  public Map<String, Long> positions() {
    return cash.first(MEMBERS);
  }
}
