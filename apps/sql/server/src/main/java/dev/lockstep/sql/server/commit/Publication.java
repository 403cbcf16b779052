package dev.lockstep.sql.server.commit;

import dev.lockstep.services.command.RefusedException;
import dev.lockstep.sql.message.Certificate;
import dev.lockstep.sql.message.Notification;
import dev.lockstep.sql.message.SqlCommand;
import dev.lockstep.sql.message.SqlFailure;
import dev.lockstep.sql.message.SqlReply;
import dev.lockstep.sql.server.checkpoint.Storage;
import dev.lockstep.sql.server.engine.CommitMark;
import dev.lockstep.sql.server.engine.Engine;
import dev.lockstep.sql.server.engine.PostgresApplier;
import dev.lockstep.sql.server.engine.RowChanges;
import dev.lockstep.sql.server.state.CommitHistory;
import dev.lockstep.sql.server.state.Database;
import dev.lockstep.sql.server.state.DatabaseBroken;
import dev.lockstep.sql.server.statement.LoggedStatement;
import dev.lockstep.sql.server.statement.StatementEffect;
import dev.lockstep.sql.server.transaction.Workspace;
import dev.lockstep.sql.server.transaction.Workspaces;
import java.nio.ByteBuffer;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Carries out one {@link SqlCommand.Publish}. Service thread only. */
@NullMarked
public final class Publication {
  public static final SqlReply PASSED =
      new SqlReply.Failed(
          new SqlFailure(
              "40001",
              SqlFailure.conflict().vendorCode(),
              "the transaction conflicts with one that was committed, or the replicas that ran it have changed; run it again"));

  private static final SqlReply NOT_SERIALIZABLE =
      new SqlReply.Failed(
          new SqlFailure(
              "40001",
              SqlFailure.conflict().vendorCode(),
              "could not serialize access: another serializable transaction has written a table that this one has used; run it again"));

  private static final SqlReply UNAPPLIED =
      SqlReply.Failed.of(
          "0A000",
          "the rows that a statement wrote cannot be written again in UTC and with the default settings, as a checkpoint would load them; make the table's constraints independent of settings, or use plain INSERT, UPDATE and DELETE");

  private final Database database;
  private final Workspaces workspaces;
  private final Storage storage;
  private final Certificate certificate;
  private final List<String> usedTables;
  private final List<StatementEffect> effects;

  private final RowChanges changes = new RowChanges();
  private final Set<String> written = new TreeSet<>();
  private final byte[] digest;
  private final long tenure;
  private final long since;

  /** For a certificate with valid endorsements and at least one effect. */
  Publication(Workspaces workspaces, Storage storage, SqlCommand.Publish command)
      throws RefusedException {
    database = workspaces.database();
    this.workspaces = workspaces;
    this.storage = storage;

    certificate = command.certificate();
    usedTables = command.tables();
    effects = StatementEffect.of(certificate);
    digest = certificate.digest();
    tenure = certificate.tenure();
    since = effects.stream().mapToLong(StatementEffect::version).min().orElseThrow();
    for (StatementEffect effect : effects) {

      changes.sequences().putAll(effect.changes().sequences());
      effect.changes().sequencesBefore().forEach(changes.sequencesBefore()::putIfAbsent);
      written.addAll(effect.tables());
    }
    if (!isScript()) {
      effects.forEach(effect -> changes.addRows(effect.changes()));
    }
  }

  /** Of all that it commits. */
  long checksum() {
    return ByteBuffer.wrap(digest).getLong();
  }

  private boolean isScript() {
    return effects.stream().anyMatch(StatementEffect::isExecuted);
  }

  boolean defines() {
    return effects.stream().anyMatch(effect -> effect.logs(LoggedStatement.Kind.DEFINITION));
  }

  /** It was committed, and has led to this version. */
  void addTo(CommitHistory history, long version) {
    history.add(version, tenure, written, !usedTables.isEmpty());
    if (defines()) {
      history.addDefinition(version);
      history.retain(database.state().rows.tables().keySet());
    }
  }

  List<Notification> notifications() {
    return effects.stream().flatMap(effect -> effect.notifications().stream()).toList();
  }

  /** Why the commits since its statements or the quota forbid it; null if they do not. */
  @Nullable SqlReply refusal() {
    CommitHistory history = database.history();
    if (history.hasForeignSince(since, tenure)
        || effects.stream().anyMatch(history::hasPassed)
        || changes.sequencesBefore().entrySet().stream()
            .anyMatch(each -> !database.sequences().isStill(each.getKey(), each.getValue()))) {
      return PASSED;
    }
    return !usedTables.isEmpty() && !written.isEmpty() && history.isOutdated(usedTables, since)
        ? NOT_SERIALIZABLE
        : storage.refusalOf(database.state().rows, Storage.growthOf(changes));
  }

  /**
   * Nothing, if a correct replica's engine has checked all against the commits and the schema of
   * now.
   */
  private PostgresApplier.Check check() {
    if (database.history().hasDefinitionSince(since)) {
      return PostgresApplier.Check.CONSTRAINTS_AND_VALUES;
    }
    return effects.getLast().isChecked() && effects.stream().noneMatch(StatementEffect::isDoubtful)
        ? PostgresApplier.Check.NOTHING
        : PostgresApplier.Check.CONSTRAINTS;
  }

  /** Before it frees its locks; see {@link StatementEffect#closed}. */
  void closeTables() {
    effects.forEach(
        effect -> database.history().addClosed(effect.closed(), database.state().commands));
  }

  /** Does all that its commit did beside the engine. False, and nothing is done, if it cannot. */
  boolean repeat(long position) {
    if (isScript()) {
      return new Script(database, storage, effects, check()).repeat(position);
    }
    store();
    return true;
  }

  private void store() {
    storage.add(database.state().rows, changes);
    database.sequences().set(changes.sequences());
  }

  /**
   * Commits it; returns why not, if it fails. The verdict is the same whether or not this replica
   * has run the statements.
   *
   * @param workspace in which it has, if any
   * @param beforeDefinition waits until no comparison reads the tables
   */
  @Nullable SqlReply commit(
      @Nullable Workspace workspace, CommitMark mark, Runnable beforeDefinition) {
    PostgresApplier.Check check = check();
    if (isScript()) {
      return execute(workspace, mark, beforeDefinition);
    }
    if (!(check == PostgresApplier.Check.NOTHING && commits(workspace, mark))) {
      Set<String> used = new HashSet<>(written);
      if (workspace != null) {
        used.addAll(workspace.lockedTables());
      }
      workspaces.host().overlaps().open(used);
      if (workspace != null) {
        workspace.end();
      }
      PostgresApplier.Outcome outcome = apply(database.workspaces().applier(), check, mark);
      if (outcome == PostgresApplier.Outcome.VIOLATED) {
        return SqlReply.Failed.of("23000", "the transaction violates a deferred constraint");
      } else if (outcome != PostgresApplier.Outcome.COMMITTED) {
        return check == PostgresApplier.Check.CONSTRAINTS_AND_VALUES ? PASSED : UNAPPLIED;
      }
    }
    store();
    return null;
  }

  /**
   * Members undo it first, so that all replicas do the same. Those who wait for its locks are
   * stopped before, and are analyzed and run again afterwards.
   */
  private @Nullable SqlReply execute(
      @Nullable Workspace workspace, CommitMark mark, Runnable beforeDefinition) {

    workspaces.hold();
    if (workspace != null) {
      workspace.end();
    }
    if (defines()) {
      workspaces.endDefinitions();
      beforeDefinition.run();
    }
    return new Script(database, storage, effects, check()).commit(mark, workspaces::giveWay);
  }

  /**
   * Commits the engine transaction that has run the statements, so that those who wait for its
   * locks find its rows.
   */
  private boolean commits(@Nullable Workspace workspace, CommitMark mark) {
    if (workspace == null || !workspace.hasTenure() || !Arrays.equals(workspace.digest(), digest)) {
      return false;
    }
    try {
      workspaces.host().announce(database.state().version + 1);
      workspace.commit(mark);
      return true;
    } catch (SQLException e) {
      throw new DatabaseBroken("a transaction cannot be committed", e);
    }
  }

  /** Statements that are in the way are stopped first, and then whole transactions. */
  private PostgresApplier.Outcome apply(
      PostgresApplier applier, PostgresApplier.Check check, CommitMark mark) {
    try {

      for (Runnable clearing : List.<Runnable>of(workspaces::hold, workspaces::giveWay)) {
        try {
          return applier.commit(changes, check, mark);
        } catch (SQLException e) {
          if (database.engine().kindOf(e) == Engine.FailureKind.FATAL) {
            throw e;
          }
          clearing.run();
        }
      }
      return applier.commit(changes, check, mark);
    } catch (SQLException e) {
      throw new DatabaseBroken(
          "rows cannot be written, though nothing of Lockstep is in their way", e);
    }
  }
}
