package dev.lockstep.testkit.byzantine;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.message.Batch;
import dev.lockstep.protocol.message.Certificate;
import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.protocol.message.Lack;
import dev.lockstep.protocol.message.Manifest;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.message.Reference;
import dev.lockstep.protocol.message.Request;
import dev.lockstep.protocol.message.Testimony;
import dev.lockstep.protocol.port.Actions;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/**
 * A member that does its work, and with every message sends some that nobody wants: of all types in
 * turn, as dear for others as it can make them without effort. It has no signature but its own, so
 * it invents all others, and repeats what it has made for a while.
 */
final class Flood extends Passing {
  private static final int REQUESTS = 64;
  private static final int VOTES = 3;
  private static final int SIGNATURE_BYTES = 64;
  private static final int SENT_BEFORE_NEW_ONES = 10_000;

  private final int more;
  private final SplittableRandom random = new SplittableRandom();
  private long instance = 1;
  private long regency;
  private List<Message.ReplicaMessage> ammunition = List.of();
  private long sent;

  /**
   * @param more messages that come with each that the core sends
   */
  Flood(Actions world, int more) {
    super(world);
    this.more = more;
  }

  @Override
  public void send(int to, Message.ReplicaMessage message) {
    world.send(to, message);
    if (message instanceof Message.Accept accept) {
      instance = accept.instance();
      regency = accept.regency();
    }
    for (int i = 0; i < more; i++) {
      if (sent % SENT_BEFORE_NEW_ONES == 0) {
        ammunition = everyType();
      }
      world.send(to, ammunition.get((int) (sent++ % ammunition.size())));
    }
  }

  private Digest digest() {
    return new Digest(random.nextLong(), random.nextLong(), random.nextLong(), random.nextLong());
  }

  private Bytes bytes(int length) {
    byte[] bytes = new byte[length];
    random.nextBytes(bytes);
    return new Bytes(bytes);
  }

  private List<Message.ReplicaMessage> everyType() {
    long next = instance + 1;
    Digest digest = digest();
    List<Request> requests = new ArrayList<>();
    List<Reference> references = new ArrayList<>();
    List<Digest> digests = new ArrayList<>();
    for (int i = 0; i < REQUESTS; i++) {
      Request request =
          new Request(
              Request.Kind.ORDERED,
              new ClientId(random.nextLong(), random.nextLong()),
              1,
              1,
              bytes(100),
              bytes(SIGNATURE_BYTES));
      requests.add(request);
      references.add(request.reference());
      digests.add(request.digest());
    }
    Batch batch = new Batch(new Batch.Header(0, next, 1, digest, regency, Digest.ZERO), references);
    List<Certificate.Vote> votes = new ArrayList<>();
    for (int i = 0; i < VOTES; i++) {
      votes.add(new Certificate.Vote(i, bytes(SIGNATURE_BYTES)));
    }
    Certificate certificate = new Certificate(next, regency, batch.digest(), votes);
    Message.SignedTestimony testimony =
        new Message.SignedTestimony(
            new Testimony(regency + 1, 0, 0, instance, List.of(), List.of()),
            bytes(SIGNATURE_BYTES));
    Bytes signature = bytes(SIGNATURE_BYTES);
    return List.of(
        new Message.Propose(next, regency, batch, requests),
        new Message.Write(next, regency + 1, digest),
        new Message.Accept(next, regency + 1, digest, signature),
        new Message.Stop(regency),
        new Message.StopData(testimony, List.of(certificate)),
        new Message.Sync(
            regency + 1, List.of(testimony), List.of(certificate), List.of(batch), signature),
        new Message.Status(0, regency, regency, true, instance, 0),
        new Message.Decision(batch, certificate, requests),
        new Message.FetchDecisions(1, Long.MAX_VALUE, Integer.MAX_VALUE),
        new Message.Fetched(1, 1, 1, instance),
        new Message.FetchOffers(),
        new Message.Offers(List.of(new Message.Offer(next, digest, 1 << 30)), 1, instance),
        new Message.FetchPiece(instance, Message.FetchPiece.MANIFEST),
        new Message.ManifestOf(
            new Manifest(next, 1, List.of(digest), 1, List.of(digest)), List.of(certificate)),
        new Message.Piece(next, 0, bytes(4096)),
        new Message.FetchValue(next, digest),
        new Message.Value(batch),
        new Message.FetchRequests(digests, true),
        new Message.Forwarded(requests),
        new Message.Vouched(requests.stream().map(Request::reference).toList()),
        new Message.RequestBodies(requests),
        new Message.Missing(next, regency, digests, Lack.OVERDUE),
        new Message.Recover(random.nextLong(), 0, Bytes.EMPTY),
        new Message.RecoverReply(
            0, 0, 0, Bytes.EMPTY, 0, regency, next, next, certificate, List.of()));
  }
}
