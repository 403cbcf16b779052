package dev.lockstep.simulator.check;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.message.Bundle;
import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.protocol.port.Delivery;
import dev.lockstep.simulator.Observer;
import dev.lockstep.simulator.Sighting;
import dev.lockstep.simulator.Violation;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/**
 * V8: a client that listens gets each push that a correct replica's service makes, unless it is
 * told afterwards that it may have missed some.
 */
@NullMarked
final class PushArrivalChecker implements Observer {
  /** Timeouts for the slowest of f+1 correct replicas to catch up. */
  private static final int CATCHING_UP = 12;

  /** Timeouts for each empty instance that must confirm a replay first (RULES 35). */
  private static final int PER_INSTANCE = 3;

  private record Place(long instance, int position) {}

  private record Arrival(ClientId client, Place place) {}

  private final int allowed;
  private final CalmClock clock = new CalmClock();

  /** By listening client: the pushes that it lacks, and when they were made. */
  private final Map<ClientId, Map<Place, Double>> owed = new TreeMap<>();

  /** A replica with an unverified state delivers unseen, and may be the first to push. */
  private final Set<Arrival> early = new HashSet<>();

  private long delivered;

  PushArrivalChecker(CheckContext context) {
    allowed = CATCHING_UP + PER_INSTANCE * context.view().window();
  }

  @Override
  public void saw(long now, Sighting sighting) {
    clock.saw(now, sighting);
    if (sighting instanceof Sighting.Listens seen) {
      owed.put(seen.client(), new LinkedHashMap<>());
    } else if (sighting instanceof Sighting.PushesMissed seen) {
      owed.computeIfPresent(seen.client(), (client, pushes) -> new LinkedHashMap<>());
    } else if (sighting instanceof Sighting.Pushed seen && owed.containsKey(seen.client())) {
      Place place = new Place(seen.push().instance(), seen.push().position());
      owed.get(seen.client()).remove(place);
      if (place.instance > delivered) {
        early.add(new Arrival(seen.client(), place));
      }
    } else if (sighting instanceof Sighting.Delivered seen
        && seen.delivery().instance() > delivered) {
      delivered = seen.delivery().instance();
      if (!owed.isEmpty()) {
        expect(seen.delivery());
      }
    } else if (sighting instanceof Sighting.Polled) {
      owed.forEach(this::check);
    }
  }

  private void expect(Delivery delivery) {
    int bundled = 0;
    for (Delivery.Command command : delivery.commands()) {
      int position = command.index() + bundled;
      bundled += command.request().commands() - 1;
      for (byte[] encoded : Bundle.commands(command.request())) {
        ClientId receiver = PushChecker.receiverOrNull(new Bytes(encoded));
        Map<Place, Double> pushes = receiver == null ? null : owed.get(receiver);
        Place place = new Place(delivery.instance(), position);
        if (receiver != null && pushes != null && !early.remove(new Arrival(receiver, place))) {
          pushes.put(place, clock.now());
        }
        position++;
      }
    }
  }

  private void check(ClientId client, Map<Place, Double> pushes) {
    pushes.forEach((place, since) -> {
      if (clock.since(since) > allowed) {
        throw new Violation("V8", client + " lacks the push of " + place + ", and was not told");
      }
    });
  }

  @Override
  public boolean isSettled() {
    return owed.values().stream().allMatch(Map::isEmpty);
  }
}
