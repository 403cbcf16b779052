package dev.lockstep.fabric.frontend;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.lockstep.fabric.RefusedException;
import dev.lockstep.fabric.broadcast.BroadcastRules;
import dev.lockstep.fabric.broadcast.BroadcastVerdict;
import dev.lockstep.fabric.broadcast.NodeRules;
import dev.lockstep.fabric.config.ChannelConfig;
import dev.lockstep.fabric.config.ConfigEnvelopes;
import dev.lockstep.fabric.follow.NodeIdentity;
import dev.lockstep.fabric.msp.SigningIdentity;
import dev.lockstep.fabric.node.Commands.Verdict;
import dev.lockstep.fabric.node.KnownEnvelopes;
import dev.lockstep.fabric.node.ParsedEnvelope;
import io.grpc.Context;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.hyperledger.fabric.protos.common.Envelope;
import org.hyperledger.fabric.protos.common.Status;

/**
 * What becomes of a broadcast envelope: it is checked here, so that what is not good never reaches
 * the group, and then ordered. Of an update of the configuration, the new configuration is made and
 * signed first; when the configuration changed meanwhile, it is made anew. Thread-safe.
 */
final class Orders {
  private static final int CONFIG_ATTEMPTS = 5;
  private static final long CONFIG_WAIT_SECONDS = 10;

  private final Function<String, FrontendChannel> channels;
  private final Predicate<String> isComing;
  private final SignatureChecks signatures;
  private final Submitter submitter;
  private final SigningIdentity identity;
  private final KnownEnvelopes envelopes;
  private final Supplier<List<NodeIdentity>> nodes;

  /**
   * @param channels null for a channel that is not there
   * @param isComing whether a channel that is not there is expected
   * @param identity with which new configurations are signed
   * @param nodes the current ordering nodes
   */
  Orders(
      Function<String, FrontendChannel> channels,
      Predicate<String> isComing,
      SignatureChecks signatures,
      Submitter submitter,
      SigningIdentity identity,
      Supplier<List<NodeIdentity>> nodes,
      KnownEnvelopes envelopes) {
    this.envelopes = envelopes;
    this.channels = channels;
    this.isComing = isComing;
    this.signatures = signatures;
    this.submitter = submitter;
    this.identity = identity;
    this.nodes = nodes;
  }

  /**
   * Takes an envelope in canonical encoding. It is dropped if the current call ends while it waits.
   *
   * @return the answer to the client; never fails
   */
  CompletableFuture<Verdict> take(ByteString bytes) {
    Envelope envelope;
    try {
      envelope = Envelope.parseFrom(bytes);
    } catch (InvalidProtocolBufferException e) {
      return refused(Status.BAD_REQUEST, "the message is no envelope");
    }
    Context caller = Context.current();
    return signatures.check(
        () -> !caller.isCancelled() && isSigned(bytes, envelope),
        signed ->
            caller.isCancelled()
                ? CompletableFuture.completedFuture(Submitter.ABANDONED)
                : take(bytes, envelope, signed, CONFIG_ATTEMPTS, caller));
  }

  private boolean isSigned(ByteString bytes, Envelope envelope) {
    ParsedEnvelope parsed;
    try {
      parsed = ParsedEnvelope.of(bytes.toByteArray());
    } catch (RefusedException e) {
      return false;
    }
    if (envelopes.isSigned(parsed.digest())) {
      return true;
    }
    boolean signed = BroadcastRules.isSigned(envelope, this::configOrNull);
    if (signed && parsed.isMessage()) {
      envelopes.onSigned(parsed);
    }
    return signed;
  }

  private CompletableFuture<Verdict> take(
      ByteString bytes, Envelope envelope, boolean signed, int attempts, Context caller) {
    // The configuration may change meanwhile, and all that follows must see the same one.
    Map<String, ChannelConfig> seen = new HashMap<>();
    BroadcastVerdict verdict =
        BroadcastRules.judge(
            envelope, id -> seen.computeIfAbsent(id, this::configOrNull), Instant.now(), signed);
    if (!verdict.isAccepted()) {
      FrontendChannel channel = channels.apply(verdict.channelId());
      if (seen.get(verdict.channelId()) == null && isComing.test(verdict.channelId())) {
        // A gateway takes BAD_REQUEST as final, and would not ask the old orderers.
        return refused(Status.SERVICE_UNAVAILABLE, "the channel is not served here yet");
      }
      return channel != null && channel.updates().claim(envelope)
          ? CompletableFuture.completedFuture(new Verdict(Status.SUCCESS, "", -1))
          : refused(verdict.status(), verdict.info());
    }
    ChannelConfig config = seen.get(verdict.channelId());
    if (verdict.proposalOrNull() == null) {
      // If the nodes forbid it, they have a newer configuration, which may be one of maintenance.
      return submitter
          .submit(bytes, false, caller)
          .thenCompose(ordered ->
              ordered.status() == Status.FORBIDDEN
                  ? again(
                      bytes,
                      envelope,
                      signed,
                      attempts - 1,
                      caller,
                      verdict.channelId(),
                      new Verdict(ordered.status(), ordered.info(), config.sequence() + 1))
                  : CompletableFuture.completedFuture(ordered));
    }
    try {
      NodeRules.check(config, verdict.proposalOrNull().next(), nodes.get());
    } catch (RefusedException e) {
      return refused(Status.BAD_REQUEST, e.getMessage());
    }
    Instant expiry = identity.certificate().getNotAfter().toInstant();
    if (!Instant.now().isBefore(expiry)) {
      return refused(
          Status.SERVICE_UNAVAILABLE,
          "this frontend cannot sign the new configuration, because its own certificate expired at %s; send the update to another one"
              .formatted(expiry));
    }
    Envelope wrapped = ConfigEnvelopes.wrap(verdict.proposalOrNull(), identity, Instant.now());
    return submitter
        .submit(wrapped.toByteString(), true, caller)
        .thenCompose(ordered -> {
          FrontendChannel channel = channels.apply(verdict.channelId());
          if (channel != null && ordered.status() == Status.SUCCESS) {
            channel.updates().onAnswered(envelope);
          }
          return ordered.isStale()
              ? again(bytes, envelope, signed, attempts - 1, caller, verdict.channelId(), ordered)
              : CompletableFuture.completedFuture(ordered);
        });
  }

  private ChannelConfig configOrNull(String channel) {
    FrontendChannel known = channels.apply(channel);
    return known == null ? null : known.config();
  }

  private static CompletableFuture<Verdict> refused(Status status, String info) {
    return CompletableFuture.completedFuture(new Verdict(status, info, -1));
  }

  /** Once this frontend knows the configuration by which the group judged. */
  private CompletableFuture<Verdict> again(
      ByteString bytes,
      Envelope envelope,
      boolean signed,
      int attempts,
      Context caller,
      String channel,
      Verdict stale) {
    FrontendChannel served = channels.apply(channel);
    if (attempts == 0 || served == null) {
      return refused(Status.SERVICE_UNAVAILABLE, stale.info());
    }
    return served
        .whenAt(stale.sequence())
        .orTimeout(CONFIG_WAIT_SECONDS, TimeUnit.SECONDS)
        .handle((at, late) -> late == null)
        .thenCompose(known ->
            known
                ? take(bytes, envelope, signed, attempts, caller)
                : refused(Status.SERVICE_UNAVAILABLE, stale.info()));
  }
}
