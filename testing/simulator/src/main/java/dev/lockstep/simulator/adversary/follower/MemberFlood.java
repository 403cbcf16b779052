package dev.lockstep.simulator.adversary.follower;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.message.Batch;
import dev.lockstep.protocol.message.Certificate;
import dev.lockstep.protocol.message.Claim;
import dev.lockstep.protocol.message.Lack;
import dev.lockstep.protocol.message.Manifest;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.message.Reference;
import dev.lockstep.protocol.message.Request;
import dev.lockstep.protocol.message.Statements;
import dev.lockstep.protocol.message.Testimony;
import dev.lockstep.simulator.adversary.AdversaryContext;
import dev.lockstep.simulator.adversary.Behaviour;
import dev.lockstep.simulator.adversary.Forge;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/**
 * As many messages as its channel takes, for some time: of every type the one that costs it least
 * and a correct replica most. It makes a few of them and sends them over and over.
 */
public final class MemberFlood extends Behaviour {
  private static final int AT_ONCE = 48;
  private static final long WAVE = 400 * MILLIS;

  private List<Message.ReplicaMessage> ammunition = List.of();
  private long madeIn = -1;
  private int next;

  public MemberFlood() {
    super("member-flood");
  }

  @Override
  public void onTimer(AdversaryContext context) {
    long wave = context.nowMicros() / WAVE;
    if (!chance(25, wave)) {
      return;
    }
    if (wave != madeIn) {
      madeIn = wave;
      ammunition = everyType(context);
    }
    List<Integer> victims = Forge.correct(context);
    int victim = victims.get(pick(victims.size(), wave));
    // Every other wave is of one type only.
    boolean one = chance(50, wave, 1);
    for (int i = 0; i < AT_ONCE; i++) {
      int which = one ? pick(ammunition.size(), wave, 2) : next++ % ammunition.size();
      context.send(victim, ammunition.get(which));
    }
  }

  private static List<Message.ReplicaMessage> everyType(AdversaryContext context) {
    SplittableRandom random = context.random();
    long last = context.lastDelivered();
    long next = last + 1 + random.nextInt(context.view().window());
    long regency = context.regency();
    Digest digest = Forge.randomDigest(random);
    Batch known = Forge.latestBatch(context, Long.MAX_VALUE);
    Batch batch = known == null ? Batch.noop(0, next, Digest.ZERO) : known;
    Batch large = large(context, random, next, regency);
    List<Request> invented = requests(random);
    List<Certificate> certificates = certificates(context, random, last);
    Message.SignedTestimony testimony =
        Forge.sign(context, testimony(context, random, regency + 1, last));
    Claim claim = claim(context, 1 + random.nextInt(1_000_000));
    return List.of(
        new Message.Propose(next, regency, large, invented),
        new Message.Write(next, regency + 1, digest),
        new Message.Accept(next, regency, digest, Forge.randomBytes(random, 16)),
        new Message.Stop(regency + 1),
        new Message.StopData(testimony, certificates),
        Forge.sync(
            context,
            regency + 1,
            Stream.generate(() -> testimony).limit(context.view().size()).toList(),
            certificates,
            List.of(batch)),
        new Message.Status(0, regency, regency, true, last + 1_000, last + 1_000),
        new Message.Decision(
            large, Forge.noiseCertificate(context, next, regency, large.digest()), invented),
        new Message.FetchDecisions(1, Long.MAX_VALUE, Integer.MAX_VALUE),
        new Message.Fetched(1, 1, 1, last + 1_000),
        new Message.FetchOffers(),
        new Message.Offers(
            List.of(new Message.Offer(next + 1_000, digest, Long.MAX_VALUE)), 1, next + 1_000),
        new Message.FetchPiece(Math.max(1, last), Message.FetchPiece.MANIFEST),
        new Message.ManifestOf(
            new Manifest(next, 1, List.of(digest), 1, List.of(digest)), certificates),
        new Message.Piece(next, 0, new Bytes(new byte[4_096])),
        new Message.FetchValue(batch.instance(), batch.digest()),
        new Message.Value(large),
        new Message.FetchRequests(digests(context, random), true),
        new Message.Forwarded(invented),
        new Message.Vouched(large.references()),
        new Message.RequestBodies(invented),
        new Message.Missing(next, regency, digests(context, random), Lack.OVERDUE),
        new Message.Recover(random.nextLong(), claim.incarnation(), claim.signature()),
        new Message.RecoverReply(
            0,
            context.view().id(),
            1,
            claim.signature(),
            0,
            regency,
            last,
            last,
            certificates.isEmpty() ? null : certificates.get(0),
            List.of(claim)));
  }

  private static Batch large(
      AdversaryContext context, SplittableRandom random, long instance, long regency) {
    List<Reference> references = new ArrayList<>();
    for (int i = 0; i < context.view().limits().batchRequests(); i++) {
      references.add(Forge.invented(random).reference());
    }
    return new Batch(
        new Batch.Header(
            context.view().id(),
            instance,
            context.nowMicros(),
            Forge.randomDigest(random),
            regency,
            Digest.ZERO),
        references);
  }

  private static List<Request> requests(SplittableRandom random) {
    return Stream.generate(() -> Forge.invented(random)).limit(16).toList();
  }

  /** All votes but the last are genuine, if there are such: so all of them have to be checked. */
  private static List<Certificate> certificates(
      AdversaryContext context, SplittableRandom random, long last) {
    List<Certificate> certificates = new ArrayList<>();
    for (long t = Math.max(1, last - context.view().window() + 1); t <= last; t++) {
      Certificate genuine = context.conspiracy().certificates.get(t);
      if (genuine != null && !genuine.votes().isEmpty()) {
        List<Certificate.Vote> votes = new ArrayList<>(genuine.votes());
        Certificate.Vote end = votes.get(votes.size() - 1);
        votes.set(
            votes.size() - 1, new Certificate.Vote(end.replica(), Forge.randomBytes(random, 16)));
        certificates.add(
            new Certificate(t, genuine.regency(), genuine.digest(), List.copyOf(votes)));
      }
    }
    return certificates;
  }

  private static Testimony testimony(
      AdversaryContext context, SplittableRandom random, long regency, long last) {
    List<Testimony.Decided> prefix = new ArrayList<>();
    for (long t = Math.max(1, last - context.view().window() + 1); t <= last; t++) {
      Certificate known = context.conspiracy().certificates.get(t);
      prefix.add(
          new Testimony.Decided(t, known == null ? Forge.randomDigest(random) : known.digest()));
    }
    return new Testimony(regency, context.self(), 0, last, prefix, List.of());
  }

  private static List<Digest> digests(AdversaryContext context, SplittableRandom random) {
    List<Digest> digests = new ArrayList<>(context.conspiracy().requests.keySet());
    while (digests.size() < 64) {
      digests.add(Forge.randomDigest(random));
    }
    return digests.subList(0, 64);
  }

  private static Claim claim(AdversaryContext context, long incarnation) {
    byte[] statement = Statements.incarnation(context.cluster(), context.self(), incarnation);
    return new Claim(context.self(), incarnation, context.signer().sign(statement));
  }
}
