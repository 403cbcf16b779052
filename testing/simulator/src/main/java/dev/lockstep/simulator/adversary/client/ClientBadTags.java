package dev.lockstep.simulator.adversary.client;

import dev.lockstep.network.contact.ContactFrame;
import dev.lockstep.network.contact.ContactFrame.Offer;
import dev.lockstep.network.contact.ContactFrame.Payload;
import dev.lockstep.network.contact.ContactFrame.Stamp;
import dev.lockstep.network.contact.PassKey;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.message.Request;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.jspecify.annotations.NullMarked;

/**
 * Calls through any contact, with tags that are wrong for the leader, for followers or for none.
 */
@NullMarked
public final class ClientBadTags implements ClientAdversary {
  public static final String NAME = "client-bad-tags";

  private static final PassKey.Tag WRONG = new PassKey.Tag(6, 6);

  private long counter;

  @Override
  public void misbehave(ClientContext context, int someone) {
    SplittableRandom random = context.random();
    Request request = context.request(context.next(), context.write());
    Map<Integer, Offer> offers = context.offers();
    Offer ofContact = offers.get(someone);
    Offer ofLeader = ofContact == null ? null : offers.get(ofContact.leader());
    if (ofContact == null || ofLeader == null || random.nextInt(4) == 0) {
      context.toAll(request);
      return;
    }
    Payload payload =
        Payload.of(
            ++counter,
            someone,
            new Message.ClientRequest(request, someone, context.next() - 1, false));
    List<Stamp> stamps = new ArrayList<>();
    offers.forEach((replica, offer) -> {
      if (replica != ofContact.leader()) {
        PassKey.Tag right = new PassKey(offer.secret()).forFollower(payload);
        stamps.add(new Stamp(replica, offer.pass(), random.nextBoolean() ? right : WRONG));
      }
    });
    PassKey.Tag right = new PassKey(ofLeader.secret()).forLeader(payload, stamps);
    stamps.add(
        new Stamp(ofContact.leader(), ofLeader.pass(), random.nextInt(4) > 0 ? right : WRONG));
    for (int copies = 1 + random.nextInt(3); copies > 0; copies--) {
      context.send(someone, new ContactFrame.Call(payload, stamps));
    }
  }
}
