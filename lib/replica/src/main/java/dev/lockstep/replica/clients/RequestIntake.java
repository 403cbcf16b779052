package dev.lockstep.replica.clients;

import dev.lockstep.api.CallEnvelope;
import dev.lockstep.api.KeyedCommand;
import dev.lockstep.api.RequestVerifier;
import dev.lockstep.network.contact.ContactCodec;
import dev.lockstep.network.contact.ContactFrame;
import dev.lockstep.network.contact.ContactServer;
import dev.lockstep.network.wire.DirectQuery;
import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.bytes.CodecLimits;
import dev.lockstep.protocol.bytes.DecodeException;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.crypto.Verifier;
import dev.lockstep.protocol.message.Bundle;
import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.protocol.message.Codec;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.message.Outcome;
import dev.lockstep.protocol.message.Request;
import dev.lockstep.protocol.message.ResultDigest;
import dev.lockstep.protocol.message.Statements;
import dev.lockstep.protocol.view.View;
import dev.lockstep.replica.execution.BatchExecution;
import dev.lockstep.replica.execution.KeyTable;
import dev.lockstep.replica.runtime.ReplicaCounters;
import java.util.UUID;
import java.util.function.Supplier;

/**
 * What is a request of a client, and what is not: decodes, compares with whose channel it came
 * from, checks the signature, asks the service's verifier. Any thread.
 */
public final class RequestIntake {
  /** What a message turned out to be. */
  sealed interface Judged {}

  /** A request, and whose channel it came from. */
  public record Incoming(ClientId client, Message.ClientRequest request) implements Judged {}

  /** A request that the service does not want; this is the answer. */
  record Unwanted(Message.Reply refusal) implements Judged {}

  /** A client asks who the members are now. */
  public record Asking(ClientId client, Message.FetchViews fetch) implements Judged {}

  /** A client asks this replica alone. */
  record Direct(DirectQuery query) implements Judged {}

  /** A client uses this replica as its contact, or recalls a call. */
  record ForContact(ContactFrame frame) implements Judged {}

  /** No request, or not of whom it came from. */
  record Bad() implements Judged {}

  private static final Bad BAD = new Bad();

  private final Supplier<View> view;
  private final Digest cluster;
  private final CodecLimits limits;
  private final int sessionWindow;
  private final boolean signed;
  private final Verifier verifier;
  private final RequestVerifier requestVerifierOrNull;
  private final ReplicaCounters counters;

  /**
   * @param view the one in force, which answers name
   */
  public RequestIntake(
      Supplier<View> view,
      Digest cluster,
      Verifier verifier,
      RequestVerifier requestVerifierOrNull,
      ReplicaCounters counters) {
    this.view = view;
    this.cluster = cluster;
    this.verifier = verifier;
    this.requestVerifierOrNull = requestVerifierOrNull;
    this.counters = counters;
    limits = view.get().codecLimits();
    sessionWindow = view.get().limits().sessionWindow();
    signed = view.get().requestsAreSigned();
  }

  /** Judges a message that came on a channel of this client; what is refused is counted. */
  Judged judge(ClientId client, byte[] bytes) {
    DirectQuery query = DirectQueryServer.decode(bytes);
    if (query != null) {
      return DirectQueryServer.isPeer(client) ? bad() : new Direct(query);
    }
    ContactFrame frame = ContactCodec.decode(bytes);
    if (frame != null) {
      return ContactServer.isFromClient(frame) ? new ForContact(frame) : bad();
    }
    Message message;
    try {
      message = Codec.decode(bytes, limits);
    } catch (DecodeException e) {
      return bad();
    }
    if (message instanceof Message.FetchViews fetch) {
      return new Asking(client, fetch);
    }
    if (!(message instanceof Message.ClientRequest request)) {
      return bad();
    }
    Request body = request.request();
    if (!body.client().equals(client)
        || !body.isWithin(sessionWindow, request.answered())
        || !isSignatureValid(body)) {
      return bad();
    }
    if (requestVerifierOrNull != null && isForService(body) && !isWanted(body)) {
      counters.refusedRequest();
      return new Unwanted(refusal(view.get(), body, Outcome.REFUSED));
    }
    body.digest(); // made here, where it does not hold up the protocol loop
    return new Incoming(client, request);
  }

  private Bad bad() {
    counters.badClientMessage();
    return BAD;
  }

  private boolean isSignatureValid(Request request) {
    return !signed
        || request.kind() == Request.Kind.UNORDERED
        || verifier.client(
            request.client(), Statements.request(cluster, request.digest()), request.signature());
  }

  private static boolean isForService(Request request) {
    return request.kind() == Request.Kind.ORDERED || request.kind() == Request.Kind.UNORDERED;
  }

  private boolean isWanted(Request request) {
    try {
      UUID client = BatchExecution.uuid(request.client());
      for (byte[] command : Bundle.commands(request)) {
        if (!isValid(request, client, command)) {
          return false;
        }
      }
      return true;
    } catch (Throwable e) {
      // The application's code, on bytes that a client chose: what it cannot judge is refused, also
      // if it takes more stack than there is.
      counters.serviceException();
      return false;
    }
  }

  /**
   * The rules may switch before a keyed command is ordered, so until then both readings must be
   * valid.
   */
  private boolean isValid(Request request, UUID client, byte[] command) {
    CallEnvelope envelope = CallEnvelope.of(command);
    if (envelope != null && view.get().hasAccessPolicy()) {
      boolean isOrdered = request.kind() == Request.Kind.ORDERED;
      return (isOrdered && envelope.purpose() == CallEnvelope.Purpose.GOVERNANCE)
          || requestVerifierOrNull.isValid(client, envelope.command());
    }
    if (request.kind() != Request.Kind.ORDERED || !KeyedCommand.isOne(command)) {
      return requestVerifierOrNull.isValid(client, command);
    }
    return requestVerifierOrNull.isValid(client, KeyedCommand.command(command))
        && (KeyTable.understands(view.get(), command)
            || requestVerifierOrNull.isValid(client, command));
  }

  /** Whether it makes the log longer for a client's sake; to end something is always welcome. */
  public static boolean isMore(Request request) {
    return request.kind() != Request.Kind.CLOSE && request.kind() != Request.Kind.UNORDERED;
  }

  /** The answer to a request that is not taken, and was not executed. */
  public static Message.Reply refusal(View view, Request request, Outcome outcome) {
    return new Message.Reply(
        view.id(),
        request.session(),
        request.sequence(),
        request.digest(),
        outcome,
        ResultDigest.of(outcome, Bytes.EMPTY),
        Bytes.EMPTY,
        0);
  }
}
