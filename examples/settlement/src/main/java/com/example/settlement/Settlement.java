package com.example.settlement;

import dev.lockstep.typed.Read;
import dev.lockstep.typed.Role;
import dev.lockstep.typed.Sealed;
import dev.lockstep.typed.Since;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** Trades in securities between the members of a consortium. Amounts are in cents. */
@NullMarked
public interface Settlement {
  /** The role that reads all trades and positions. */
  String AUDITOR = "auditor";

  /** The terms of a trade besides the price. Only its parties and the auditors read them. */
  record Terms(String reference, long fee) {}

  /**
   * The customer for whom a member trades. Only that member reads it, until it erases the customer.
   */
  record Customer(String name, String address) {}

  /** The seller's side of a trade. The price is for the whole quantity. */
  record Offer(
      String number,
      String buyer,
      String security,
      long quantity,
      long price,
      Sealed<Terms> terms,
      Sealed<Customer> customer) {}

  /** Each seller numbers its own trades. */
  record TradeId(String seller, String number) {}

  /** How far a trade is. */
  enum Status {
    OFFERED,
    SETTLED,
    @Since(2)
    CANCELLED
  }

  /** An offer, and what became of it. */
  record Trade(TradeId id, Offer offer, Status status, Optional<Sealed<Customer>> buyersCustomer) {}

  /** An event of the log "feed". */
  sealed interface Notice {}

  /** A trade has a new status. Its two parties get this. */
  record Changed(Trade trade) implements Notice {}

  /** A cycle has ended. The member receives this amount, or pays it if it is negative. */
  record Netted(String member, long amount) implements Notice {}

  /** Creates a security of the caller's organisation, and returns its name, such as acme/bond. */
  String issue(String name, long quantity);

  void offer(Offer offer);

  /** Delivery versus payment: the securities and the cash move together, or neither does. */
  void accept(TradeId trade, Sealed<Customer> customer);

  /** Takes back an offer of the caller's organisation. */
  @Since(2)
  void cancel(String number);

  @Read
  Trade trade(TradeId trade);

  /** How much of a security the caller's organisation holds. */
  @Read
  long holding(String security);

  /** What each member would receive if the cycle ended now. */
  @Read
  @Role(AUDITOR)
  Map<String, Long> positions();
}
