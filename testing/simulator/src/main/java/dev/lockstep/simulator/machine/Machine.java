package dev.lockstep.simulator.machine;

import dev.lockstep.simulator.Sighting;
import dev.lockstep.simulator.disk.Volume;
import java.util.ArrayDeque;
import java.util.function.LongConsumer;

/**
 * The machine of one replica: power, clock and disk. It outlives the replica's processes, and knows
 * of them only how many there were; {@link ReplicaNode} starts and kills them.
 */
public final class Machine {
  /** All clocks show this at the start, give or take their errors. */
  static final long EPOCH = Volume.EPOCH;

  /** The newest version of the code with which a run begins. */
  public static final int CODE = Integer.MAX_VALUE - 1;

  /** The same of code whose migrations never fail. */
  static final int CORRECTED_CODE = CODE + 1;

  private final World world;
  private final int id;
  private final int twin;
  private final LongConsumer onDeath;
  private final DataFolder disk;

  /** What happened while it was paused. */
  private final ArrayDeque<EventQueue.Event> backlog = new ArrayDeque<>();

  /** How many processes there were. */
  private int lives;

  private boolean up;
  private boolean halted;
  private int failingInstalls;
  private boolean paused;
  private long pausedUntil;

  /** Its votes are lost, and the replica has not recovered yet. */
  private boolean amnesiac;

  /** Its folder is an old copy, and the replica has not noticed yet. */
  private boolean oldCopy;

  /** The oldest version of the service that the code on this machine has. */
  private int oldestVersion = 1;

  private int newestVersion = CODE;
  private boolean failsReads;

  private long highestDelivered;

  /** What the wall clock shows too much, in microseconds. */
  private long clockOffset;

  /** Moments of persistence until the process dies, 0 for never; then what it does is lost. */
  private int dyingIn;

  private boolean dyingWithCheckpoint;
  private long dyingUntil;
  private boolean dying;
  private long fullUntil;

  private long stalledUntil;

  private int speedPercent = 100;

  /**
   * @param twin number of this machine among those of a Byzantine replica
   * @param onDeath kills the process, and starts another one at that time
   */
  Machine(World world, int id, int twin, LongConsumer onDeath) {
    this.world = world;
    this.id = id;
    this.twin = twin;
    this.onDeath = onDeath;
    disk = new DataFolder(world, id);
  }

  // ---- power

  /** A process starts. */
  void powerUp() {
    disk.catchUp();
    lives++;
    up = true;
    dying = false;
    paused = false;
    backlog.clear();
  }

  /** The process dies; what it has written stays in the file. */
  void powerDown() {
    up = false;
    backlog.clear();
  }

  /** The core stopped itself: it is not fed any more, but may finish the event that it is in. */
  void halt(String reason) {
    halted = true;
    up = false;
    trace("halts: " + reason);
    if (isCorrect()) {
      world.saw(new Sighting.Halted(id, reason));
    }
  }

  /** Whether a core stopped itself here; it is never started again. */
  boolean isHalted() {
    return halted;
  }

  public boolean isUp() {
    return up;
  }

  int lives() {
    return lives;
  }

  /** Whether the process of this life is the one that is running. */
  boolean runs(int life) {
    return up && lives == life;
  }

  // ---- pauses and the clock

  /** Nothing happens until then; afterwards everything that came meanwhile. */
  public void pause(long until) {
    if (up) {
      paused = true;
      pausedUntil = Math.max(pausedUntil, until);
      trace("pauses");
    }
  }

  public void resumeIfDue() {
    if (world.now() >= pausedUntil) {
      resume();
    }
  }

  /** Goes on; everything that happened meanwhile happens now, in its order. */
  public void resume() {
    pausedUntil = 0;
    if (!paused) {
      return;
    }
    paused = false;
    trace("resumes");
    for (EventQueue.Event event : backlog) {
      world.schedule(world.now(), event);
    }
    backlog.clear();
  }

  /** True when the process cannot handle this event now: it is down, or will handle it later. */
  boolean defers(EventQueue.Event event) {
    if (!up) {
      return true;
    }
    if (paused) {
      backlog.add(event);
      return true;
    }
    return false;
  }

  /** Its processor has this part of the usual speed from now on. */
  public void setSpeed(int percent) {
    speedPercent = percent;
  }

  /** How long something takes here that usually takes so long. */
  long takes(long nanos) {
    return nanos * 100 / speedPercent;
  }

  /** What work that took so long here takes a processor of the usual speed. */
  long atUsualSpeed(long nanos) {
    return nanos * speedPercent / 100;
  }

  /** The wall clock is wrong by this from now on. */
  public void setClockOffset(long micros) {
    clockOffset = micros;
    if (isCorrect()) {
      world.saw(new Sighting.Clock(id, wall()));
    }
  }

  long wall() {
    return EPOCH + world.now() + clockOffset;
  }

  // ---- dying at a moment of persistence

  /**
   * The process dies in the middle of what it does at its so manieth moment of persistence.
   *
   * @param ofCheckpoints count only those of checkpoints, its own and those of others
   */
  public void killAtPersistence(int moments, boolean ofCheckpoints, long until) {
    dyingIn = moments;
    dyingWithCheckpoint = ofCheckpoints;
    dyingUntil = until;
  }

  /**
   * A moment at which a crash must not hurt.
   *
   * @param ofCheckpoint whether it is a checkpoint that is made durable
   */
  void persistenceMoment(boolean ofCheckpoint) {
    if (dyingIn > 0
        && (ofCheckpoint || !dyingWithCheckpoint)
        && --dyingIn == 0
        && up
        && !world.isHealed()) {
      world.figures().happened("died-at-persistence");
      die();
    }
  }

  /** Whether the process is as good as dead: what it says and writes from here on is lost. */
  boolean isDying() {
    return dying;
  }

  private void die() {
    dying = true;
    int life = lives;
    world.schedule(
        world.now(),
        () -> {
          if (runs(life)) {
            onDeath.accept(dyingUntil);
          }
        });
  }

  // ---- the disk

  public DataFolder disk() {
    return disk;
  }

  /** Writes fail until then. */
  public void fillDisk(long until) {
    fullUntil = until;
  }

  /** No fsync that begins from now on returns before this time. */
  public void stallDisk(long until) {
    stalledUntil = until;
  }

  long diskStalledUntil() {
    return stalledUntil;
  }

  /** The service fails to install the next so many states. */
  public void failInstalls(int number) {
    failingInstalls = number;
  }

  /** Whether the installation that begins now is one of those. */
  boolean failsInstall() {
    return failingInstalls-- > 0;
  }

  boolean isDiskFull() {
    return world.now() < fullUntil && !world.isHealed();
  }

  /** A write failed: the replica stops, loudly; somebody makes room and starts it again. */
  void stopForDisk() {
    world.figures().happened("stopped-for-disk");
    dyingUntil = fullUntil;
    die();
  }

  /** A start has found no good copy of something. Its supervisor tries again. */
  void stopForRepair(String reason) {
    trace("gives up: " + reason);
    world.figures().happened("repair-given-up");
    dyingUntil = world.now() + world.config().timing().requestTimeout();
    die();
  }

  /** The votes of the replica are lost. */
  void forgets() {
    amnesiac = true;
  }

  /** Somebody puts an old copy of the folder back, while no process runs. */
  public void putBack(Volume copy) {
    disk.putBack(copy);
    amnesiac = true;
    oldCopy = true;
  }

  /** Whether it runs on an old copy, and has not noticed yet. */
  public boolean isOldCopy() {
    return oldCopy;
  }

  /** The replica knows that its votes are lost. */
  void onLossNoticed() {
    amnesiac = true;
    oldCopy = false;
  }

  /** Its next process has code with these versions of the service. */
  public void deploy(int oldest, int newest) {
    oldestVersion = oldest;
    newestVersion = newest;
  }

  /** Its next process has code whose migrations never fail. */
  public void deployCorrectedCode() {
    newestVersion = CORRECTED_CODE;
  }

  /** From now until the network heals, some ordered reads run out of memory here. */
  public void failReads() {
    failsReads = true;
  }

  boolean failsRead() {
    return failsReads && !world.isHealed() && world.hardware().nextInt(3) == 0;
  }

  int newestVersion() {
    return newestVersion;
  }

  int oldestVersion() {
    return oldestVersion;
  }

  /**
   * Half of the machines that start without data get code that has dropped all versions before this
   * one.
   */
  void mayDropVersions(int inForce) {
    if (inForce > oldestVersion
        && inForce <= newestVersion
        && world.config().checkpointing().period() > 0
        && disk.isEmpty()
        && world.storage().nextBoolean()) {
      oldestVersion = inForce;
      world.figures().happened("versions-dropped");
    }
  }

  /** It may vote again. */
  void recovered() {
    amnesiac = false;
  }

  boolean isAmnesiac() {
    return amnesiac;
  }

  // ---- whose it is

  int id() {
    return id;
  }

  int twin() {
    return twin;
  }

  boolean isCorrect() {
    return !world.isByzantine(id);
  }

  void delivered(long instance) {
    highestDelivered = Math.max(highestDelivered, instance);
  }

  /** Highest instance that any of its processes delivered. */
  long highestDelivered() {
    return highestDelivered;
  }

  /** What it is in, in one word with a space before it; nothing if it runs. */
  String condition() {
    return halted ? " halted" : !up ? " down" : paused ? " paused" : "";
  }

  String name() {
    return world.name(id) + (twin > 0 ? "'" : "");
  }

  void trace(String text) {
    if (world.isTracing()) {
      world.trace(name(), text);
    }
  }
}
