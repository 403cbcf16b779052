package dev.lockstep.simulator.adversary.follower;

import dev.lockstep.histories.KvOperation;
import dev.lockstep.network.contact.ContactFrame;
import dev.lockstep.network.contact.ContactFrame.Answer;
import dev.lockstep.network.contact.ContactFrame.Call;
import dev.lockstep.network.contact.ContactFrame.Calls;
import dev.lockstep.network.contact.ContactFrame.Payload;
import dev.lockstep.network.contact.ContactFrame.Stamp;
import dev.lockstep.network.contact.PassKey.Tag;
import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.message.Request;
import dev.lockstep.protocol.message.ResultDigest;
import dev.lockstep.simulator.adversary.AdversaryContext;
import dev.lockstep.simulator.adversary.Behaviour;
import dev.lockstep.simulator.adversary.FrameSink;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Drops, delays, repeats and alters the calls and answers that it carries (RULES 61). */
@NullMarked
public final class FaultyContact extends Behaviour {
  public static final String NAME = "faulty-contact";

  /** What it does with a frame. */
  public enum Trick {
    PASS,
    DROP_CALLS,
    DROP_ANSWERS,
    /** Holds a call for up to three timeouts, and never answers. */
    DELAY_CALLS,
    DELAY_ANSWERS,
    REPEAT,
    ALTER_OPERATION,
    ALTER_RESULT,
    /** Leaves the leader's stamp as it is, and spoils those for the followers. */
    SPOIL_STAMPS,
    /** Gives each follower its part of the call, and the leader nothing. */
    BYPASS_LEADER,
    /** Answers with the result and the tags of the client's answer before. */
    REUSE_ANSWER
  }

  private final List<Trick> tricks;
  private final Map<Integer, Answer> lastAnswers = new HashMap<>();

  /**
   * One that draws from all tricks. Clients give it few chances, so every other one is a forgery.
   */
  public FaultyContact() {
    this(
        Stream.of(Trick.values())
            .flatMap(trick -> Stream.of(trick, trick, Trick.ALTER_OPERATION, Trick.ALTER_RESULT))
            .toArray(Trick[]::new));
  }

  /** One that draws from these for each frame. */
  public FaultyContact(Trick... tricks) {
    super(NAME);
    this.tricks = List.of(tricks);
  }

  @Override
  public void onFrame(AdversaryContext context, int to, ContactFrame frame, FrameSink out) {
    Trick trick = tricks.get(context.random().nextInt(tricks.size()));
    long delay = context.random().nextLong(3 * context.conspiracy().timeoutMicros);
    if (frame instanceof Calls calls) {
      switch (trick) {
        case DROP_CALLS -> {}
        case DELAY_CALLS -> out.send(delay, to, frame);
        case REPEAT -> repeat(delay, to, frame, out);
        case ALTER_OPERATION -> out.send(0, to, each(calls, FaultyContact::withOtherOperation));
        case SPOIL_STAMPS -> out.send(0, to, each(calls, FaultyContact::withSpoiledStamps));
        case BYPASS_LEADER -> calls.calls().forEach(call -> toFollowers(call, out));
        default -> out.send(0, to, frame);
      }
    } else if (frame instanceof Answer answer) {
      Answer earlier = Objects.requireNonNullElse(lastAnswers.put(to, answer), answer);
      switch (trick) {
        case DROP_ANSWERS, DELAY_CALLS -> {}
        case DELAY_ANSWERS -> out.send(delay, to, frame);
        case REPEAT -> repeat(delay, to, frame, out);
        case REUSE_ANSWER -> out.send(0, to, withResultOf(earlier, answer.reply()));
        case ALTER_RESULT -> out.send(0, to, withOtherResult(answer));
        default -> out.send(0, to, frame);
      }
    } else {
      out.send(0, to, frame);
    }
  }

  private static void repeat(long delay, int to, ContactFrame frame, FrameSink out) {
    out.send(0, to, frame);
    out.send(0, to, frame);
    out.send(delay, to, frame);
  }

  private static Calls each(Calls calls, UnaryOperator<Call> change) {
    return new Calls(calls.calls().stream().map(change).toList());
  }

  private static void toFollowers(Call call, FrameSink out) {
    for (Stamp stamp : call.followers()) {
      out.send(0, stamp.replica(), new Calls(List.of(new Call(call.payload(), List.of(stamp)))));
    }
  }

  private static Call withOtherOperation(Call call) {
    Payload payload = call.payload();
    Request real = payload.message().request();
    Request forged =
        new Request(
            real.kind(),
            real.client(),
            real.session(),
            real.sequence(),
            KvOperation.put(KvOperation.FIRST_BYZANTINE_KEY, 666).encode(),
            Bytes.EMPTY);
    Message.ClientRequest message =
        new Message.ClientRequest(forged, payload.contact(), payload.message().answered(), false);
    return new Call(Payload.of(payload.counter(), payload.contact(), message), call.stamps());
  }

  private static Call withSpoiledStamps(Call call) {
    List<Stamp> stamps = new ArrayList<>();
    call.followers()
        .forEach(each -> stamps.add(new Stamp(each.replica(), each.pass(), new Tag(6, 6))));
    stamps.add(call.next());
    return new Call(call.payload(), stamps);
  }

  private static Answer withOtherResult(Answer answer) {
    Message.Reply real = answer.reply();
    if (real.result() == null || real.result().length() == 0) {
      return answer;
    }
    byte[] bytes = real.result().array().clone();
    bytes[bytes.length - 1] ^= 1;
    Bytes lie = new Bytes(bytes);
    return new Answer(
        new Message.Reply(
            real.view(),
            real.session(),
            real.sequence(),
            real.requestDigest(),
            real.outcome(),
            ResultDigest.of(real.outcome(), lie),
            lie,
            real.instance()),
        answer.witnesses());
  }

  private static Answer withResultOf(Answer earlier, Message.Reply real) {
    return new Answer(
        new Message.Reply(
            real.view(),
            real.session(),
            real.sequence(),
            real.requestDigest(),
            real.outcome(),
            earlier.reply().resultDigest(),
            earlier.reply().result(),
            real.instance()),
        earlier.witnesses());
  }
}
