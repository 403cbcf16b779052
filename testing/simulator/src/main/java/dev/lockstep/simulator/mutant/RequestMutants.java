package dev.lockstep.simulator.mutant;

import static dev.lockstep.simulator.mutant.Mutants.ANY;
import static dev.lockstep.simulator.mutant.Mutants.BFT;
import static dev.lockstep.simulator.mutant.Mutants.FULL;
import static dev.lockstep.simulator.mutant.Mutants.FULL_BFT;
import static dev.lockstep.simulator.mutant.Mutants.breaks;
import static dev.lockstep.simulator.mutant.Mutants.stalls;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.message.Batch;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.message.Outcome;
import dev.lockstep.protocol.message.ResultDigest;
import dev.lockstep.protocol.replica.Replica;
import dev.lockstep.protocol.rules.DeliveryRule;
import dev.lockstep.protocol.rules.ProgressRule;
import dev.lockstep.protocol.rules.RequestRule;
import dev.lockstep.protocol.rules.ValidityRule;
import dev.lockstep.protocol.state.Verdict;
import dev.lockstep.simulator.machine.Flaw;
import java.util.List;
import java.util.function.UnaryOperator;

/**
 * Mutants of what becomes of requests: what may be proposed, whose turn it is, what is answered.
 */
final class RequestMutants {
  private RequestMutants() {}

  static List<Mutant> all() {
    return List.of(
        // What is valid.
        breaks("valid-at-decide", "a fresh proposal is written whatever is in it")
            .in(
                ValidityRule.class,
                new ValidityRule() {
                  @Override
                  public Verdict fresh(Batch batch, long regency, Circumstances now) {
                    return Verdict.VALID;
                  }
                })
            .huntedIn(BFT.withAdversary("invalid-proposal")),
        breaks("clock-not-compared", "a proposal may carry any time (T9)")
            .in(
                ValidityRule.class,
                new ValidityRule() {
                  @Override
                  public Verdict fresh(Batch batch, long regency, Circumstances now) {
                    return ValidityRule.STANDARD.fresh(batch, regency, new AnyTime(now));
                  }
                })
            .huntedIn(BFT.withAdversary("invalid-proposal")),
        stalls(
                "unknown-request-blames-leader",
                "a request that its client sent to others only is held against the leader (T5)")
            .in(
                ValidityRule.class,
                new ValidityRule() {
                  @Override
                  public Verdict fresh(Batch batch, long regency, Circumstances now) {
                    return now.allAuthentic()
                        ? ValidityRule.STANDARD.fresh(batch, regency, now)
                        : Verdict.INVALID;
                  }
                })
            .huntedIn(BFT.withAdversary("client-equivocate")),
        stalls("two-variants-only", "a third variant is dropped although others vouch for it (F85)")
            .in(
                RequestRule.class,
                new RequestRule() {
                  @Override
                  public boolean holdsFurtherVariant(boolean isVouchedFor) {
                    return false;
                  }
                })
            .onlyIn(
                "VariantsOfOneSequenceTest",
                "no generated client sends two variants to the leader and a third to the others"),
        breaks("no-duplicate-filter", "delivery executes what was executed before")
            .in(
                DeliveryRule.class,
                new DeliveryRule() {
                  @Override
                  public boolean isDuplicate(long lastExecuted, long sequence) {
                    return false;
                  }

                  @Override
                  public boolean isNext(long lastExecuted, long sequence) {
                    return sequence <= lastExecuted + 1;
                  }
                })
            .huntedIn(FULL.withWindow(8)),

        // Requests and their deadlines.
        breaks(
                "fetched-body-vouches",
                "a body that was fetched counts as if its client had sent it")
            .at(
                new Flaw() {
                  @Override
                  public void receives(Replica core, Message.ReplicaMessage message) {
                    if (message instanceof Message.Forwarded bodies) {
                      bodies
                          .requests()
                          .forEach(body ->
                              core.onClientRequest(
                                  body.client(), new Message.ClientRequest(body, -1)));
                    }
                  }
                })
            .huntedIn(BFT.withAdversary("invalid-proposal")),
        stalls("next-sequence-is-old", "the sequence whose turn it is counts as executed")
            .in(
                RequestRule.class,
                new RequestRule() {
                  @Override
                  public boolean isOld(long lastExecuted, long sequence) {
                    return sequence <= lastExecuted + 1;
                  }
                })
            .huntedIn(FULL),
        stalls(
                "deadline-before-turn",
                "a request has a deadline although its predecessors are missing (F8)")
            .in(
                RequestRule.class,
                new RequestRule() {
                  @Override
                  public boolean hasDeadline(boolean isNext) {
                    return true;
                  }
                })
            .huntedIn(FULL_BFT.withAdversary("client-gaps")),
        stalls(
                "one-timer-for-all",
                "any progress extends every deadline, so a censored client waits for ever")
            .in(
                RequestRule.class,
                new RequestRule() {
                  @Override
                  public boolean extendsDeadline(boolean receivedEarlier) {
                    return true;
                  }
                })
            .in(ProgressRule.class, ProgressMutants.ENDLESS_EXTENSIONS)
            .huntedIn(FULL.withAdversary("censor")),

        // What clients are told.
        breaks("one-replica-answers-wrong", "one replica tells clients a result that is not so")
            .at(
                answering(reply ->
                    reply.outcome() == Outcome.EXECUTED && reply.session() != 0
                        ? with(reply, Outcome.EXECUTED, reply.instance(), true)
                        : reply))
            .huntedIn(ANY),
        breaks("answer-of-another-instance", "a reply names another instance than that of its call")
            .at(
                answering(reply ->
                    reply.outcome() == Outcome.EXECUTED && reply.session() != 0
                        ? with(reply, Outcome.EXECUTED, reply.instance() - 1, false)
                        : reply))
            .huntedIn(ANY),
        breaks("busy-is-expired", "a request that finds no room is said to have expired (RULES 9)")
            .at(
                answering(reply ->
                    reply.outcome() == Outcome.BUSY
                        ? with(reply, Outcome.EXPIRED, reply.instance(), false)
                        : reply))
            .huntedIn(ANY.withAdversary("client-flood")));
  }

  /** Circumstances in which every time is right. */
  private record AnyTime(ValidityRule.Circumstances real) implements ValidityRule.Circumstances {
    @Override
    public boolean allAuthentic() {
      return real.allAuthentic();
    }

    @Override
    public Boolean bodiesFit() {
      return real.bodiesFit();
    }

    @Override
    public boolean clockFits() {
      return true;
    }

    @Override
    public boolean hasDuplicates() {
      return real.hasDuplicates();
    }
  }

  /** The replica with id 1 tells clients something else; f clients' answers may always be wrong. */
  private static Flaw answering(UnaryOperator<Message.Reply> instead) {
    return new Flaw() {
      @Override
      public Message.ToClient replies(int replica, Message.ToClient message) {
        return replica == 1 && message instanceof Message.Reply reply
            ? instead.apply(reply)
            : message;
      }
    };
  }

  private static Message.Reply with(
      Message.Reply reply, Outcome outcome, long instance, boolean otherResult) {
    Bytes result = otherResult ? new Bytes(new byte[9]) : reply.result();
    return new Message.Reply(
        reply.view(),
        reply.session(),
        reply.sequence(),
        reply.requestDigest(),
        outcome,
        result == null ? reply.resultDigest() : ResultDigest.of(outcome, result),
        result,
        instance);
  }
}
