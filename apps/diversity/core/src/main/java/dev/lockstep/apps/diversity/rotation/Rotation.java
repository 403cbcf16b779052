package dev.lockstep.apps.diversity.rotation;

import dev.lockstep.apps.diversity.pool.Journal;
import dev.lockstep.apps.diversity.pool.Member;
import dev.lockstep.apps.diversity.pool.Pool;
import dev.lockstep.apps.diversity.risk.Plan;
import dev.lockstep.config.ClusterConfig;
import dev.lockstep.config.ClusterDirectory;
import dev.lockstep.config.Owner;
import dev.lockstep.launch.GroupException;
import dev.lockstep.launch.GroupSession;
import dev.lockstep.launch.Newcomer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Replaces one replica. The journal is written before each step that the view does not show, so a
 * later run can continue after an interruption at any point.
 */
@NullMarked
public final class Rotation {
  private final GroupSession group;
  private final GroupChanges changes;
  private final OperatorPrograms programs;
  private final Pool pool;
  private final String cluster;
  private final int timeoutSeconds;
  private Journal journal;

  /**
   * The caller must hold the pool's lock before it changes anything.
   *
   * @param proposal the file for proposals, or null to make changes directly
   * @param timeoutSeconds for each program, and for the new replica to catch up
   */
  public Rotation(
      GroupSession group,
      ClusterDirectory directory,
      Pool pool,
      @Nullable Path proposal,
      int timeoutSeconds)
      throws IOException {
    this.group = group;
    this.pool = pool;
    this.timeoutSeconds = timeoutSeconds;
    changes = new GroupChanges(group, directory, proposal);
    programs = new OperatorPrograms(pool, directory.path(), timeoutSeconds);
    cluster = directory.cluster().id();
    journal = Journal.read(pool);
    if (journal.cluster() != null && !cluster.equals(journal.cluster())) {
      throw new IOException(
          Journal.file(pool) + " belongs to another group; give each group its own pool file");
    }
  }

  public Journal journal() {
    return journal;
  }

  /** The current members. Refuses a pool file that does not describe this group. */
  public List<Member> members() throws IOException {
    List<Member> members = journal.members(pool);
    List<Integer> expected = members.stream().map(Member::id).toList();
    List<Integer> actual = GroupSession.ids(changes.view().members());
    if (!expected.equals(actual)) {
      throw new IOException(
          "the group has the members %s, but %s and its journal give %s; list the current members under replicas"
              .formatted(actual, pool.file(), expected));
    }
    if (changes.view().faults() != pool.faults()) {
      throw new IOException(
          "%s: faults is %d, but the group has f = %d"
              .formatted(pool.file(), pool.faults(), changes.view().faults()));
    }
    return members;
  }

  /** The end of {@code min-interval} after the last replacement, unless it has passed. */
  public Optional<Instant> pausedUntil() {
    return journal.done().stream()
        .map(each -> each.at().plus(pool.minInterval()))
        .max(Comparator.naturalOrder())
        .filter(Instant.now()::isBefore);
  }

  /**
   * Starts a replacement, and takes it as far as it goes without further approvals.
   *
   * @throws GroupException if it failed; the message says in which state that leaves the group
   */
  public void begin(Plan.Choice choice) throws IOException, InterruptedException {
    Member old = choice.old();
    programs.requireUsable();
    changes.requirePossible();
    changes.requireAnswers(old.id());
    int id = Math.max(journal.nextId(), changes.unusedId());
    Journal.Replacement job =
        new Journal.Replacement(
            new Journal.Installation(old.id(), old.image().id(), old.built()),
            new Journal.Installation(id, choice.image().id(), choice.image().built()),
            now());
    Files.deleteIfExists(publicFile());
    save(journal.begin(cluster, job));
    if (!Owner.keysOf(changes.view()).isEmpty()) {
      group.say(
          "The new replica joins with the manager key in its public.yaml, in place of replica %d's owner. That owner should make and keep it.",
          old.id());
    }
    group.say("Replica %d: starting %s", id, job.fresh().image());
    try {
      programs.start(job.fresh().image(), id, publicFile());
      newcomer(id);
    } catch (IOException e) {
      throw abandon(job, String.valueOf(e.getMessage()));
    }
    Journal.sync(publicFile());
    save(journal.at(Journal.Step.JOINING, job));
    group.say("Replica %d: has its keys", id);
    join(job);
  }

  /**
   * Continues the unfinished replacement, or undoes it if it had not got past the start program.
   *
   * @param cancel undoes it at any step before the new replica has a vote
   * @return true if it was undone completely, so that another one may begin
   */
  public boolean resume(boolean cancel) throws IOException, InterruptedException {
    Journal.Pending pending = Objects.requireNonNull(journal.pending());
    Journal.Replacement job = pending.replacement();
    programs.requireUsable();
    if (pending.step() != Journal.Step.STOPPING) {
      requireOwnId(job);
    }
    if (pending.step() == Journal.Step.STOPPING || changes.view().contains(job.fresh().replica())) {
      finish(job, pending.step());
    } else if (cancel || pending.step() != Journal.Step.JOINING) {
      return undo(job);
    } else {
      join(job);
    }
    return false;
  }

  /**
   * Only the journal reserves the new id, so another command may have taken it. The replacement is
   * then dropped, because removing or stopping that id would hit the other replica.
   */
  private void requireOwnId(Journal.Replacement job) throws IOException {
    int id = job.fresh().replica();
    if (changes.knownAs(id).stream().allMatch(this::isStartedHere)) {
      return;
    }
    save(journal.idle());
    Files.deleteIfExists(publicFile());
    throw new GroupException(
        "another command has given another replica the id %d, so this replacement is dropped. Shut down the machine of 'start %s %d' yourself"
            .formatted(id, job.fresh().image(), id));
  }

  private boolean isStartedHere(ClusterConfig.Member replica) {
    try {
      return Owner.read(publicFile()).stream()
          .anyMatch(owner -> owner.replica().signingKey().equals(replica.signingKey()));
    } catch (IOException e) {
      return false; // the start program printed no keys, so this tool admitted no replica
    }
  }

  private void join(Journal.Replacement job) throws IOException, InterruptedException {
    int old = job.old().replica();
    int id = job.fresh().replica();
    if (!changes.view().contains(old) || group.wasRemoved(id)) {
      throw abandon(job, "another command changed the group during the replacement");
    }
    if (!changes.admit(newcomer(id))) {
      group.say("After that, run rotate again to start replica %d.", id);
      return;
    }
    changes.saveFiles();
    if (changes.isSwapProposed(id)) {
      return;
    }
    group.say("Replica %d: joining as a learner", id);
    try {
      programs.join(id);
    } catch (OperatorPrograms.Failure e) {
      throw abandon(job, String.valueOf(e.getMessage()));
    }
    if (!changes.awaitState(id, timeoutSeconds)) {
      throw abandon(job, "replica %d did not catch up within %d s".formatted(id, timeoutSeconds));
    }
    group.say("Replica %d: has the state", id);
    changes.requireAnswers(old);
    if (changes.swap(old, id)) {
      finish(job, Journal.Step.JOINING);
    } else {
      group.say("After that, run rotate again to stop replica %d.", old);
    }
  }

  private void finish(Journal.Replacement job, Journal.Step step)
      throws IOException, InterruptedException {
    int old = job.old().replica();
    if (changes.view().anyOrNull(old) != null) {
      throw new GroupException(
          "replica %d was promoted by another command; remove replica %d with 'lockstep view', and run rotate again"
              .formatted(job.fresh().replica(), old));
    }
    if (step != Journal.Step.STOPPING) {
      save(
          journal.at(
              Journal.Step.STOPPING, new Journal.Replacement(job.old(), job.fresh(), now())));
    }
    changes.saveFiles();
    changes.requireAnswers(old);
    stop(old);
    group.say(
        "Replica %d (%s) has replaced replica %d (%s).",
        job.fresh().replica(), job.fresh().image(), old, job.old().image());
  }

  /** Undoes the replacement, and returns the failure to report. */
  private GroupException abandon(Journal.Replacement job, String cause)
      throws InterruptedException {
    String outcome = "The members are unchanged";
    try {
      changes.refresh();
      requireOwnId(job);
      if (!undo(job)) {
        outcome += "; submit the proposal to remove the learner, and run rotate again";
      }
    } catch (IOException | GroupException e) {
      outcome += ", but the cleanup is unfinished: " + e.getMessage();
    }
    return new GroupException(cause + ". " + outcome);
  }

  private boolean undo(Journal.Replacement job) throws IOException, InterruptedException {
    int id = job.fresh().replica();
    save(journal.at(Journal.Step.UNDOING, job));
    group.say("Replica %d: undoing its start", id);
    if (!changes.dismiss(id)) {
      return false;
    }
    changes.saveFiles();
    stop(id);
    return true;
  }

  private void stop(int id) throws IOException, InterruptedException {
    group.say("Replica %d: stopping", id);
    try {
      programs.stop(id);
    } catch (OperatorPrograms.Failure e) {
      throw new GroupException(e.getMessage() + "; the next rotate tries again");
    }
    save(journal.idle());
    Files.deleteIfExists(publicFile());
  }

  /** Validates what the start program printed, and tells the session the new manager key. */
  private ClusterConfig.Member newcomer(int id) throws IOException {
    int described = new Newcomer(group, publicFile()).id();
    if (described != id) {
      throw new IOException(
          "the start program printed the public.yaml of replica %d, not %d"
              .formatted(described, id));
    }
    return Owner.read(publicFile()).get(0).replica();
  }

  private Path publicFile() {
    return pool.sibling("start-output");
  }

  private void save(Journal next) throws IOException {
    next.write(pool);
    journal = next;
  }

  private static Instant now() {
    return Instant.now().truncatedTo(ChronoUnit.SECONDS);
  }
}
