package dev.lockstep.api;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.UUID;

/**
 * What a service may know about a command. For an ordered command everything here is the same on
 * all correct replicas (so it can go into the state); for an unordered one it describes the state
 * that the replica answers from.
 */
public final class MessageContext {
  private final BatchContext batch;
  private final UUID client;
  private final long session;
  private final long sequence;
  private final int position;
  private final Permissions permissions;
  private MessageContext outer;
  private boolean timeRead;
  private boolean enrolmentRead;
  private boolean markedAsRead;
  private Throwable thrown;
  private List<TimerFailure> timerFailures;

  /**
   * Made by replicas, and by tests of services.
   *
   * @param position of the command in its batch, or -1 for an unordered one
   */
  public MessageContext(
      BatchContext batch, UUID client, long session, long sequence, int position) {
    this(batch, client, session, sequence, position, null);
  }

  /**
   * The same in a group with an access policy.
   *
   * @param permissions null if it has none
   */
  public MessageContext(
      BatchContext batch,
      UUID client,
      long session,
      long sequence,
      int position,
      Permissions permissions) {
    this.permissions = permissions;
    this.batch = batch;
    this.client = client;
    this.session = session;
    this.sequence = sequence;
    this.position = position;
  }

  /**
   * What all commands of a batch share.
   *
   * @param instance position in the total order, from 1; for unordered commands that of the last
   *     executed batch
   * @param regency in which the batch was first proposed
   * @param leader replica that led that regency
   * @param timestampMicros the group's time in microseconds since 1970: see {@link
   *     MessageContext#timestampMicros}
   * @param nonceSeed from which {@link MessageContext#random} follows
   * @param serviceVersion see {@link MessageContext#serviceVersion}
   * @param rulesVersion see {@link MessageContext#rulesVersion}
   * @param numberFloor above all numbers of the histories that restores have discarded, or 0; see
   *     {@link MessageContext#nextNumber}
   * @param seedExtension 64 more bits of the seed, so that it cannot be found by trying
   */
  public record BatchContext(
      long instance,
      long regency,
      int leader,
      long timestampMicros,
      long nonceSeed,
      int serviceVersion,
      int rulesVersion,
      long numberFloor,
      long seedExtension) {
    /** In a group that was never restored. */
    public BatchContext(
        long instance,
        long regency,
        int leader,
        long timestampMicros,
        long nonceSeed,
        int serviceVersion,
        int rulesVersion) {
      this(
          instance,
          regency,
          leader,
          timestampMicros,
          nonceSeed,
          serviceVersion,
          rulesVersion,
          0,
          0);
    }

    /** Under version 1 of the group's rules. */
    public BatchContext(
        long instance,
        long regency,
        int leader,
        long timestampMicros,
        long nonceSeed,
        int serviceVersion) {
      this(instance, regency, leader, timestampMicros, nonceSeed, serviceVersion, 1);
    }

    /** Under version 1 of the service. */
    public BatchContext(
        long instance, long regency, int leader, long timestampMicros, long nonceSeed) {
      this(instance, regency, leader, timestampMicros, nonceSeed, 1);
    }

    /** The same under another version of the service. */
    public BatchContext withServiceVersion(int version) {
      return new BatchContext(
          instance,
          regency,
          leader,
          timestampMicros,
          nonceSeed,
          version,
          rulesVersion,
          numberFloor,
          seedExtension);
    }

    /** The same under another version of the group's rules. */
    public BatchContext withRulesVersion(int version) {
      return new BatchContext(
          instance,
          regency,
          leader,
          timestampMicros,
          nonceSeed,
          serviceVersion,
          version,
          numberFloor,
          seedExtension);
    }

    /** The same after a restore. */
    public BatchContext withNumberFloor(long floor) {
      return new BatchContext(
          instance,
          regency,
          leader,
          timestampMicros,
          nonceSeed,
          serviceVersion,
          rulesVersion,
          floor,
          seedExtension);
    }

    /** The same with another seed. */
    public BatchContext withSeed(long seed, long extension) {
      return new BatchContext(
          instance,
          regency,
          leader,
          timestampMicros,
          seed,
          serviceVersion,
          rulesVersion,
          numberFloor,
          extension);
    }
  }

  /** What the command shares with the others of its batch. */
  public BatchContext batch() {
    timeRead = true;
    return outer == null ? batch : outer.batch();
  }

  /** The caller's identity, which its channel or signature authenticated. */
  public UUID client() {
    return client;
  }

  /** The caller's organisation, name and roles. */
  public Enrolment enrolment() {
    enrolmentRead = true;
    return permissions == null ? Enrolment.NONE : permissions.enrolment();
  }

  /**
   * Whether the access policy gives the caller this, for a need that only the execution finds. It
   * is true in a group that has no policy yet. See {@link AccessControlled}.
   */
  public boolean allows(Need need) {
    enrolmentRead = true;
    return permissions == null || permissions.allows(need);
  }

  /** Whether {@link #enrolment} or {@link #allows} was called. For a ledger. */
  public boolean wasEnrolmentRead() {
    return enrolmentRead;
  }

  /**
   * The context of an unordered call within this one, with these permissions. What is read of it
   * counts as read of this. For replicas and wrappers.
   */
  public MessageContext sameRead(Permissions others) {
    MessageContext inner = new MessageContext(batch, client, session, sequence, -1, others);
    inner.outer = this;
    return inner;
  }

  /** Null until an earlier group is upgraded to an access policy. For replicas and wrappers. */
  public Permissions permissionsOrNull() {
    return permissions;
  }

  /**
   * The session that the caller's proxy has with the group, which the sessions of its application
   * usually share; 0 for unordered commands.
   */
  public long session() {
    return session;
  }

  /**
   * Number of the command's request in that session, from 1. Commands that were sent together have
   * the same; {@link #instance} and {@link #position} tell any two apart.
   */
  public long sequence() {
    return sequence;
  }

  /** Position of the batch in the total order, from 1. */
  public long instance() {
    return batch.instance();
  }

  /** Regency in which the batch was first proposed. */
  public long regency() {
    return batch.regency();
  }

  /** Leader of that regency. */
  public int leader() {
    return batch.leader();
  }

  /**
   * The group's time in microseconds since 1970. Equal for all commands of a batch, strictly
   * increasing from batch to batch, except when the managers set back a time that wrong clocks took
   * ahead. A read that asks for it in an idle group is executed again after a new batch, so the
   * time in its answer is about a second old at most.
   */
  public long timestampMicros() {
    return batch().timestampMicros();
  }

  /** Whether {@link #timestampMicros} or {@link #batch} was called. For replicas. */
  public boolean wasTimeRead() {
    return timeRead;
  }

  /**
   * The {@linkplain VersionedService version} by which the command must be executed, from 1. A
   * replay gives the same.
   */
  public int serviceVersion() {
    return batch.serviceVersion();
  }

  /**
   * The version of the group's rules under which the command was ordered, from 1. Lockstep's base
   * classes use it to keep the results of old commands. A replay gives the same.
   */
  public int rulesVersion() {
    return batch.rulesVersion();
  }

  /**
   * The next value of a counter whose values clients keep, such as a version or a fencing token.
   * Usually that is {@code last + 1}. After a restore it jumps above all that the discarded history
   * has given out, to about 2^51. That holds for a counter that rises less than a million times a
   * second.
   */
  public long nextNumber(long last) {
    return Math.max(last, batch.numberFloor()) + 1;
  }

  /** Position of the command in its batch, from 0. */
  public int position() {
    return position;
  }

  /** Whether the command is part of the total order, so that it may change the state. */
  public boolean isOrdered() {
    return position >= 0;
  }

  /**
   * Declares that this command changes nothing, although it may have been ordered. Call it before
   * the code of a read. If that code then lacks a class or fills the heap, only this command fails.
   * Otherwise the replica must stop, because it may have made half a change. It has no effect in a
   * {@link BatchExecutable}, or for a command with an idempotency key.
   */
  public void markAsRead() {
    markedAsRead = true;
  }

  /** Whether the command is unordered, or {@link #markAsRead} was called. */
  public boolean isRead() {
    return markedAsRead || !isOrdered();
  }

  /**
   * Random numbers that are the same on all replicas and different for each command. The leader
   * chose their seed: good for sampling and identifiers, not for secrets or lotteries.
   */
  public Random random() {
    return ExecutionRule.HASHED_RANDOM.holdsIn(this)
        ? new HashedRandom(batch, position)
        : new Random(batch.nonceSeed() ^ (position + 1) * 0x9E3779B97F4A7C15L);
  }

  /**
   * For a {@link ServiceWrapper} that has caught an exception of its service. The replica reports
   * it as if the command had thrown it.
   */
  public void markAsThrown(Throwable exception) {
    thrown = exception;
  }

  /** What {@link #markAsThrown} was given, or null. */
  public Throwable thrownOrNull() {
    return thrown;
  }

  /**
   * Reports a timer whose action was undone. It has no caller, so the replica tells its operator,
   * in the log, the metrics and the status.
   */
  public void report(TimerFailure failure) {
    if (timerFailures == null) {
      timerFailures = new ArrayList<>();
    }
    timerFailures.add(failure);
  }

  /** What {@link #report} was given, in its order. For replicas. */
  public List<TimerFailure> timerFailures() {
    return timerFailures == null ? List.of() : timerFailures;
  }

  @Override
  public String toString() {
    return "instance " + instance() + " position " + position + " of client " + client;
  }
}
