package dev.lockstep.typed;

import dev.lockstep.api.ClientIdentity;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Lots that close by themselves. */
@SuppressWarnings("checkstyle:MissingJavadocType")
public interface Auction {
  record Offer(String lot, Duration open, List<ClientIdentity> bidders) {}

  record Bid(String lot, long amount) {}

  record Lot(Offer offer, long price, Optional<ClientIdentity> leader) {}

  void offer(Offer offer);

  void bid(Bid bid);

  @Read
  Lot lot(String name);
}
