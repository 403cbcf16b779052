package dev.lockstep.typed;

import dev.lockstep.api.ServiceHost;
import java.util.Optional;

/** Pushes each closed lot to its bidders. */
public final class AuctionService extends TypedService implements Auction {
  private final StoredMap<String, Lot> lots = map("lots", String.class, Lot.class);
  private final Timers<String> ends = timers("ends", String.class, this::close);
  private final Topic<Lot> won = topic("won", Lot.class);

  public AuctionService(ServiceHost host) {
    super(host, Auction.class);
  }

  @Override
  public void offer(Offer offer) {
    require(!lots.containsKey(offer.lot()), "conflict", "that lot exists");
    lots.put(offer.lot(), new Lot(offer, 0, Optional.empty()));
    ends.set(offer.lot(), now().plus(offer.open()));
  }

  @Override
  public void bid(Bid bid) {
    Lot lot = lot(bid.lot());
    require(lot.offer().bidders().contains(caller()), "forbidden", "you are not invited");
    require(ends.get(bid.lot()).isPresent(), "closed", "the auction is over");
    require(bid.amount() > lot.price(), "too-low", "the price is " + lot.price());
    lots.put(bid.lot(), new Lot(lot.offer(), bid.amount(), Optional.of(caller())));
  }

  @Override
  public Lot lot(String name) {
    return lots.get(name).orElseThrow(() -> new RefusedException("not-found", "no such lot"));
  }

  private void close(String name) {
    lot(name).leader().ifPresent(winner -> won.push(winner, lot(name)));
  }
}
