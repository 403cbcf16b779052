package dev.lockstep.simulator.mutant;

import static dev.lockstep.simulator.mutant.Mutants.FULL_BFT;
import static dev.lockstep.simulator.mutant.Mutants.breaks;
import static dev.lockstep.simulator.mutant.Mutants.stalls;

import dev.lockstep.network.contact.ContactFrame.Stamp;
import dev.lockstep.network.contact.ContactRule;
import dev.lockstep.network.contact.PassKey.Tag;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.simulator.adversary.follower.FaultyContact;
import dev.lockstep.simulator.machine.Flaw;
import dev.lockstep.simulator.plan.Restrictions;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Mutants of calls through contacts (RULES 61). */
@NullMarked
final class ContactMutants {
  private static final Restrictions HUNT =
      FULL_BFT.withAdversary(FaultyContact.NAME).withFault("none");
  private static final String TEST = "FaultyContactTest";
  private static final String ONLY_DELAYS = "it causes delays that runs allow a faulty leader too";

  private ContactMutants() {}

  static List<Mutant> all() {
    return List.of(
        breaks("carried-call-not-checked", "a replica takes a carried call whatever its tag")
            .at(
                with(
                    new ContactRule() {
                      @Override
                      public boolean isFromClient(Tag expected, Tag given) {
                        return true;
                      }
                    }))
            .huntedIn(HUNT),
        breaks("witness-not-checked", "a client believes its contact about the others' replies")
            .at(
                with(
                    new ContactRule() {
                      @Override
                      public boolean isFromReplica(Tag expected, Tag given) {
                        return true;
                      }
                    }))
            .huntedIn(HUNT),
        breaks("read-result-not-covered", "the tags of a read's answer leave out its result")
            .at(
                with(
                    new ContactRule() {
                      @Override
                      public Message.Reply coveredOfRead(Message.Reply reply) {
                        return new Message.Reply(
                            reply.view(),
                            0,
                            0,
                            reply.requestDigest(),
                            reply.outcome(),
                            Digest.ZERO,
                            null,
                            0);
                      }
                    }))
            .huntedIn(HUNT),
        stalls("stamps-not-covered", "the leader's tag does not cover those for the followers")
            .at(
                with(
                    new ContactRule() {
                      @Override
                      public List<Stamp> coveredForLeader(List<Stamp> followers) {
                        return List.of();
                      }
                    }))
            .onlyIn(TEST, ONLY_DELAYS),
        stalls("recall-ignored", "the reply to a recalled call still goes through its contact")
            .at(
                with(
                    new ContactRule() {
                      @Override
                      public boolean isCarried(long counter, long recalled) {
                        return true;
                      }
                    }))
            .onlyIn(TEST, ONLY_DELAYS),
        stalls("contact-not-avoided", "a client goes on using a contact that delays its calls")
            .at(
                with(
                    new ContactRule() {
                      @Override
                      public long avoidance(long delay) {
                        return 0;
                      }
                    }))
            .onlyIn(TEST, ONLY_DELAYS));
  }

  private static Flaw with(ContactRule broken) {
    return new Flaw() {
      @Override
      public ContactRule contacts() {
        return broken;
      }
    };
  }
}
