package dev.lockstep.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.lockstep.api.Enrolment;
import dev.lockstep.api.Invoker;
import dev.lockstep.api.MessageContext;
import dev.lockstep.api.MessageContext.BatchContext;
import dev.lockstep.api.Replier;
import dev.lockstep.api.Sealer;
import dev.lockstep.api.SingleExecutable;
import dev.lockstep.api.VersionedService;
import dev.lockstep.config.AccessPolicy;
import dev.lockstep.config.Grants;
import dev.lockstep.gate.ServiceGate;
import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.protocol.view.Access;
import dev.lockstep.protocol.view.RulesVersion;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.UUID;
import org.jspecify.annotations.NullMarked;

/**
 * Makes the contexts with which a test calls a service directly. They follow one another as in a
 * group: instances count up, time increases, and each command has random numbers of its own, the
 * same in every run. Not thread-safe.
 */
@NullMarked
public final class TestContexts {
  /** The caller where none is named. */
  public static final UUID CLIENT = new UUID(0, 1);

  private static final long SESSION = 1;

  private final InstantSource clock;
  private final SplittableRandom seeds = new SplittableRandom(0);
  private BatchContext last = new BatchContext(0, 0, 0, 0, 0).withRulesVersion(RulesVersion.NEWEST);
  private long sequence;
  private final Map<UUID, Grants> enrolled = new HashMap<>();
  private final TestSeals seals = new TestSeals();

  /** With a {@link TestClock} that nobody advances. */
  public TestContexts() {
    this(new TestClock());
  }

  /** Takes the group's time from this clock. */
  public TestContexts(InstantSource clock) {
    this.clock = clock;
  }

  /** Migrates the service as a replica does at a switch. Later contexts have this version. */
  public void upgrade(VersionedService service, int version) {
    for (int from = Math.max(last.serviceVersion(), service.oldestVersion());
        from < version;
        from++) {
      service.onUpgrade(from + 1, last.numberFloor());
    }
    last = last.withServiceVersion(version);
  }

  /** The group is restored from a backup, so {@link MessageContext#nextNumber} jumps ahead. */
  public void restored() {
    long now = ChronoUnit.MICROS.between(Instant.EPOCH, clock.instant());
    last = last.withNumberFloor(Math.max(now, last.numberFloor() + Integer.MAX_VALUE));
  }

  /**
   * The identity of a client with this enrolment, which follows from its organisation and name. Its
   * later calls have the rights of its built-in roles. Other clients have all rights, and no role.
   */
  public UUID enrol(Enrolment enrolment) {
    UUID client =
        UUID.nameUUIDFromBytes((enrolment.organisation() + "/" + enrolment.name()).getBytes(UTF_8));
    ClientId id = new ClientId(client.getMostSignificantBits(), client.getLeastSignificantBits());
    enrolled.put(
        client,
        new AccessPolicy(new Access(List.of(), Access.BUILT_IN), List.of()).grants(id, enrolment));
    return client;
  }

  /**
   * Does what {@code lockstep erase} does: the values that were sealed for a subject stay closed.
   */
  public void erase(String organisation, String subject) {
    seals.erase(organisation, subject);
  }

  Sealer sealerOf(UUID client) {
    Grants caller = enrolled.get(client);
    return seals.of(caller == null ? "" : caller.enrolment().organisation());
  }

  /** Calls a service directly as an {@linkplain #enrol enrolled} client, and drops its pushes. */
  public Invoker invoker(SingleExecutable service, Enrolment caller) {
    return invoker(service, enrol(caller), (client, message) -> {});
  }

  /** The next ordered command of {@link #CLIENT}. */
  public MessageContext ordered() {
    return ordered(CLIENT);
  }

  /** The next ordered command, in a batch of its own. */
  public MessageContext ordered(UUID client) {
    return batch(List.of(client)).get(0);
  }

  /** The next batch, with one command of each of these clients. */
  public List<MessageContext> batch(List<UUID> clients) {
    long now = ChronoUnit.MICROS.between(Instant.EPOCH, clock.instant());
    last =
        new BatchContext(
            last.instance() + 1,
            0,
            0,
            Math.max(now, last.timestampMicros() + 1),
            seeds.nextLong(),
            last.serviceVersion(),
            last.rulesVersion(),
            last.numberFloor(),
            0);
    List<MessageContext> contexts = new ArrayList<>();
    for (UUID client : clients) {
      contexts.add(
          new MessageContext(
              last, client, SESSION, ++sequence, contexts.size(), enrolled.get(client)));
    }
    return contexts;
  }

  /** A read of {@link #CLIENT}. */
  public MessageContext unordered() {
    return unordered(CLIENT);
  }

  /** A read. It has the time of the last batch, and not that of the clock. */
  public MessageContext unordered(UUID client) {
    return new MessageContext(last, client, 0, 0, -1, enrolled.get(client));
  }

  /** Calls a service directly as {@link #CLIENT}, and drops its pushes. */
  public Invoker invoker(SingleExecutable service) {
    return invoker(service, CLIENT, (client, message) -> {});
  }

  /**
   * Calls a service directly. Each call is a new batch at the clock's time, so a deadline that has
   * passed fires first. The service's exceptions reach the test.
   *
   * @throws AssertionError if a replica would refuse the service's code at its first start
   */
  public Invoker invoker(SingleExecutable service, UUID client, Replier.Outbox pushes) {
    ServiceGate.refusal(ServiceGate.check(service))
        .ifPresent(text -> {
          throw new AssertionError(text);
        });
    return new DirectInvoker(this, service, client, pushes);
  }
}
