package dev.lockstep.replica.access;

import static java.util.Objects.requireNonNull;

import dev.lockstep.api.CallKind;
import dev.lockstep.api.ForbiddenException;
import dev.lockstep.api.Need;
import dev.lockstep.config.AccessPolicy;
import dev.lockstep.config.Generations;
import dev.lockstep.config.GovernanceCommand;
import dev.lockstep.config.Grants;
import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.bytes.DecodeException;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.crypto.Verifier;
import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.protocol.message.Endorsement;
import dev.lockstep.protocol.port.Delivery;
import dev.lockstep.protocol.view.Domains;
import dev.lockstep.protocol.view.Organisation;
import dev.lockstep.protocol.view.View;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Stands between all clients and the service (RULES 63), and keeps the {@link GovernanceState}. On
 * the executing thread.
 */
@NullMarked
public final class AccessGuard {
  private record Presented(ClientId client, Bytes endorsement) {}

  private final Domains domains;
  private final Verifier verifier;
  private final Object service;
  private final GrantCache sessions = new GrantCache();
  private final GrantCache connections = new GrantCache();

  /** Whether the authority that an endorsement names has signed it. */
  private final Map<Presented, Boolean> genuine = new HashMap<>();

  /** By the instance after which they hold: the delivered one, and those that may be undone. */
  private final NavigableMap<Long, GovernanceState> states =
      new TreeMap<>(Map.of(0L, GovernanceState.EMPTY));

  private volatile Revocations certain = Revocations.NONE;
  private @Nullable Delivery batch;

  /** Those before the batch, so that it does not matter when its commands are unpacked. */
  private Revocations beforeBatch = Revocations.NONE;

  /** The service is asked what its commands need. */
  public AccessGuard(Domains domains, Verifier verifier, Object service) {
    this.service = service;
    this.domains = domains;
    this.verifier = verifier;
  }

  private GovernanceState now() {
    return requireNonNull(states.lastEntry()).getValue();
  }

  /** Prepares the checks of a batch, before its commands. */
  public void begin(Delivery delivery) {
    batch = delivery;
    beforeBatch = now().revocations();
    sessions.enter(delivery.view(), beforeBatch);
  }

  /** What the caller of a request of this batch may do; null without a policy. */
  public @Nullable Grants of(Delivery.Command request) {
    return sessions.get(request.client(), request.endorsement(), policy -> decide(policy, request));
  }

  private Grants decide(AccessPolicy policy, Delivery.Command request) {
    ClientId client = request.client();
    if (request.endorsement().length() == 0 || !policy.hasOrganisations()) {
      return policy.grants(client, null, beforeBatch::contains);
    }
    Endorsement claims = Endorsement.decodeOrNull(request.endorsement());
    Optional<Bytes> key = claims == null ? Optional.empty() : policy.keyOf(claims.authority());
    if (claims == null || key.isEmpty()) {
      return AccessPolicy.unendorsed();
    } else if (genuine.size() >= GrantCache.MOST) {
      genuine.clear();
    }
    return genuine.computeIfAbsent(
            new Presented(client, request.endorsement()),
            any -> verifier.endorses(key.get(), client, claims))
        ? policy.grants(client, claims, beforeBatch::contains)
        : AccessPolicy.unendorsed();
  }

  /** What the caller of a read may do, whose connection has proved these claims. */
  public @Nullable Grants ofRead(
      ClientId client, @Nullable Endorsement claims, @Nullable View view) {
    return connections.ofConnection(client, claims, view, now().revocations());
  }

  /** Why the service must not see a call, or null. The reason continues "this client". */
  public @Nullable String refusal(Grants caller, long timeMicros, byte[] command, CallKind kind) {
    return caller.refusal(timeMicros, service, command, kind);
  }

  /** Executes any bytes as a {@link GovernanceCommand} of this batch, and returns the reply. */
  public byte[] govern(Grants caller, byte[] bytes) {
    Delivery delivery = requireNonNull(batch);
    View view = delivery.view();
    String refusal = caller.refusalAt(delivery.timestampMicros());
    GovernanceCommand command;
    try {
      command = GovernanceCommand.decode(bytes);
    } catch (DecodeException e) {
      return refusal != null
          ? ForbiddenException.reply(refusal)
          : Governance.refused("it is malformed or too large").encode();
    }
    if (refusal == null && needsOwner(command)) {
      refusal = caller.refusalOf(List.of(Need.role(Organisation.OWNER)));
    }
    if (refusal != null) {
      return ForbiddenException.reply(refusal);
    }
    long instance = delivery.instance();
    Digest generation = Generations.nameOfRequests(domains, instance);
    Governance.Place place =
        new Governance.Place(
            view,
            delivery.timestampMicros(),
            generation,
            Generations.numberFloor(domains, instance));
    Governance execution =
        new Governance(now(), place, verifier, caller.enrolment().organisation());
    byte[] reply = execution.execute(command).encode();
    states.put(instance, execution.state());
    return reply;
  }

  /** An approval speaks for itself. */
  private boolean needsOwner(GovernanceCommand command) {
    return !(command instanceof GovernanceCommand.Approve
            || command instanceof GovernanceCommand.Show)
        && sessions.hasOrganisations();
  }

  /**
   * This instance is final.
   *
   * @param isVerified false while the state is the unproved word of another replica
   */
  public void deliver(long instance, boolean isVerified) {
    states.headMap(requireNonNull(states.floorKey(instance)), false).clear();
    if (isVerified) {
      onVerified();
    }
  }

  /** The delivered state is known to be the group's. */
  public void onVerified() {
    certain = requireNonNull(states.firstEntry()).getValue().revocations();
  }

  /** The revocations of the last state that was delivered and verified. Any thread. */
  public Revocations revocations() {
    return certain;
  }

  /** Undoes this instance and all later ones. */
  public void rollBack(long instance) {
    states.tailMap(instance, true).clear();
  }

  /** The host part of a checkpoint after this instance. Its bytes are made on any thread. */
  public Supplier<byte[]> fix(long instance, Supplier<byte[]> rest) {
    GovernanceState then = requireNonNull(states.floorEntry(instance)).getValue();
    return () -> then.before(rest.get());
  }

  /** Takes its own bytes from a checkpoint's host part, and returns the rest. */
  public byte[] restore(byte[] hostPart) throws DecodeException {
    GovernanceState.Read read = GovernanceState.in(hostPart);
    states.clear();
    states.put(0L, read.state());
    return read.rest();
  }
}
