package dev.lockstep.simulator.machine;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.port.Checkpoint;
import dev.lockstep.protocol.record.Record;
import dev.lockstep.protocol.replica.checkpoint.CheckpointHead;
import dev.lockstep.simulator.Sighting;
import java.util.ArrayDeque;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Supplier;

/**
 * The storage of one process: what it wants written, read and confirmed takes its time on the
 * {@link SimDisk} of its machine. A machine may die at each moment of persistence, and then half of
 * what was under way is lost.
 */
final class SimStorage {
  /** Mean time that the log's thread needs for a record. */
  private static final int WRITE_MICROS = 4;

  private static final int INSTALLS_PER_FAILURE = 10;

  /** The record with this ticket is confirmed once so many records are durable. */
  private record Awaited(long ticket, int records) {}

  private final World world;
  private final Machine machine;
  private final ReplicaProcess process;
  private final SimExecution execution;
  private final SimDisk disk;
  private final int pieceBytes;

  /** Ascending. */
  private final ArrayDeque<Awaited> awaited = new ArrayDeque<>();

  /** When the log's thread has written all that it was given. */
  private long writtenBy;

  private boolean confirmationDue;
  private boolean syncing;

  SimStorage(World world, Machine machine, ReplicaProcess process, SimExecution execution) {
    this.world = world;
    this.machine = machine;
    this.process = process;
    this.execution = execution;
    disk = machine.disk();
    pieceBytes = world.config().checkpointing().pieceBytes();
  }

  /** A time around the mean, with a tail. */
  static long around(SplittableRandom random, int mean) {
    long time = mean / 2 + random.nextInt(mean + 1);
    return (random.nextInt() & 63) == 0 ? time * 8 : time;
  }

  private long whenSynced() {
    return Math.max(world.now(), machine.diskStalledUntil())
        + around(world.storage(), world.config().network().fsync());
  }

  /** Whether what happens now is lost because the machine dies with it. */
  private boolean isLost(boolean ofCheckpoint) {
    machine.persistenceMoment(ofCheckpoint);
    return machine.isDying() && world.storage().nextBoolean();
  }

  private boolean isRefused() {
    if (machine.isDiskFull()) {
      machine.stopForDisk();
      return true;
    }
    return false;
  }

  // ---- records

  void persist(long ticket, Record record) {
    process.noteProved();
    boolean written = world.flaw().writes(record);
    if (machine.isDying()) {
      return; // in truth it died before it came to this: what it sent before was not seen either
    }
    if (process.isCorrect() && written) {
      world.saw(new Sighting.Persisting(machine.id(), ticket, record));
    }
    if (isLost(false) || isRefused()) {
      return;
    }
    if (written) {
      writtenBy = Math.max(writtenBy, world.now()) + around(world.storage(), WRITE_MICROS);
      disk.append(record, writtenBy);
    }
    awaited.add(new Awaited(ticket, disk.size()));
    if (!written || !world.flaw().waitsFor(record)) {
      process.at(world.now(), () -> process.replica().onPersisted(ticket));
    }
    maybeSync();
    maybeConfirm();
  }

  private void maybeSync() {
    if (!syncing && disk.wantsSync()) {
      syncing = true;
      int upTo = disk.size();
      process.beside(Math.max(writtenBy, whenSynced()), () -> synced(upTo));
    }
  }

  /** An fsync is done that covers the records below {@code upTo}. */
  private void synced(int upTo) {
    if (isLost(false)) {
      return;
    }
    disk.onSynced(upTo);
    syncing = false;
    maybeSync();
    maybeConfirm();
  }

  private boolean isConfirmable() {
    return !awaited.isEmpty() && awaited.peek().records <= disk.durableCount(world.now());
  }

  private void maybeConfirm() {
    if (!confirmationDue && !awaited.isEmpty() && awaited.peek().records <= disk.durableSoon()) {
      confirmationDue = true;
      process.at(Math.max(writtenBy, world.now() + 1), this::confirm);
    }
  }

  private void confirm() {
    confirmationDue = false;
    machine.persistenceMoment(false);
    if (machine.isDying() || !isConfirmable()) {
      return;
    }
    long ticket = 0;
    while (isConfirmable()) {
      ticket = awaited.poll().ticket;
    }
    if (process.isCorrect()) {
      world.saw(new Sighting.Persisted(machine.id(), ticket));
    }
    process.replica().onPersisted(ticket);
    maybeConfirm();
  }

  void readDecisions(int requester, long from, long to, int bytes) {
    long at = whenSynced();
    List<Record.Decided> decisions = disk.read(from, to, bytes);
    process.at(at, () -> process.replica().onDecisionsRead(requester, from, decisions));
  }

  void truncate(long below) {
    if (machine.isDying()) {
      return;
    }
    int dropped = disk.truncate(world.flaw().truncates(below), world.now());
    disk.releaseBelow(below - 1);
    if (process.isCorrect()) {
      world.saw(
          new Sighting.Truncated(
              machine.id(), dropped, disk.oldestCheckpoint(), disk.firstDecision()));
    }
  }

  // ---- checkpoints

  /** After about as long as an fsync takes. */
  private void whenStored(Runnable then) {
    process.at(whenSynced(), () -> stored(then));
  }

  /** Like a real host, it lets no checkpoint overtake the records that came before it. */
  private void whenStoredAfter(int records, Runnable then) {
    whenStored(
        () -> {
          if (disk.durableCount(world.now()) >= records) {
            then.run();
          } else {
            whenStoredAfter(records, then);
          }
        });
  }

  private void stored(Runnable then) {
    if (isLost(true) || isRefused()) {
      return;
    }
    then.run();
    machine.persistenceMoment(true);
  }

  void checkpoint(long instance, Supplier<Bytes> head, boolean provisional) {
    byte[] content = execution.takeSnapshot();
    whenStoredAfter(
        disk.size(),
        () -> {
          Checkpoint checkpoint =
              new Checkpoint(
                  instance, head.get(), content.length, SimDisk.digests(content, pieceBytes));
          disk.store(new SimDisk.Stored(checkpoint, content), provisional);
          process
              .replica()
              .onCheckpointed(checkpoint, CheckpointHead.manifestOfOwn(checkpoint, pieceBytes));
        });
  }

  void publish(long instance) {
    if (!world.flaw().waitsForPublishing()) {
      disk.publish(instance, false);
      process.at(
          world.now(),
          () -> {
            published(instance);
            machine.persistenceMoment(true); // what it stands for is not durable
          });
      whenStored(disk::onPublished);
      return;
    }
    whenStored(
        () -> {
          disk.publish(instance, true);
          published(instance);
        });
  }

  private void published(long instance) {
    process.replica().onPublished(instance);
    process.noteProved();
  }

  void releaseCheckpoint(long instance) {
    disk.release(instance);
  }

  void readPiece(int requester, long instance, int piece) {
    SimDisk.Stored stored = disk.checkpointOrNull(instance);
    if (stored == null) {
      throw new IllegalStateException(
          "no checkpoint of " + instance + " at replica " + machine.id());
    }
    Bytes bytes = SimDisk.piece(stored.content(), piece, pieceBytes);
    whenStored(() -> process.replica().onPieceRead(requester, instance, piece, bytes));
  }

  void receive(Checkpoint checkpoint) {
    whenReceived(
        checkpoint.instance(),
        () -> process.replica().onReceiving(checkpoint.instance(), disk.receive(checkpoint)));
  }

  void storePiece(long instance, int piece, Bytes bytes) {
    disk.put(piece, bytes);
    whenReceived(instance, () -> process.replica().onPieceStored(instance, piece));
  }

  /** A disk that has no room for the state of others stops nobody. */
  private void whenReceived(long instance, Runnable then) {
    process.at(
        whenSynced(),
        () -> {
          if (machine.isDiskFull()) {
            process.replica().onReceiveFailed(instance);
          } else {
            stored(then);
          }
        });
  }

  /**
   * The service takes up what was received, after what was delivered before; that takes its time,
   * and sometimes it fails for no reason that lies in the state.
   */
  void install(Checkpoint checkpoint) {
    SimDisk.Stored whole = disk.whole();
    boolean fails =
        machine.failsInstall()
            || (!world.isHealed() && world.storage().nextInt(INSTALLS_PER_FAILURE) == 0);
    process.at(
        world.flaw().installsInTurn() ? execution.whenInstalled() : world.now() + 1,
        () ->
            stored(
                () -> {
                  process.becameTentative();
                  if (fails) {
                    world.figures().happened("install-failed");
                  }
                  boolean done = execution.restore(fails ? new byte[0] : whole.content());
                  process
                      .replica()
                      .onInstalled(
                          checkpoint.instance(), done || !world.flaw().noticesFailedInstalls());
                }));
  }
}
