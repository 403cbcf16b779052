package dev.lockstep.sql.server.commit;

import dev.lockstep.services.command.RefusedException;
import dev.lockstep.sql.message.Certificate;
import dev.lockstep.sql.message.Notification;
import dev.lockstep.sql.message.SqlCommand;
import dev.lockstep.sql.message.SqlFailure;
import dev.lockstep.sql.message.SqlReply;
import dev.lockstep.sql.server.checkpoint.Bases;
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
  private final Certificate certificate;
  private final List<String> usedTables;
  private final List<StatementEffect> effects;

  private final RowChanges changes = new RowChanges();
  private final Set<String> written = new TreeSet<>();
  private final byte[] digest;
  private final long tenure;
  private final long since;

  /** For a certificate with valid endorsements and at least one effect. */
  Publication(Workspaces workspaces, SqlCommand.Publish command) throws RefusedException {
    database = workspaces.database();
    this.workspaces = workspaces;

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
  }

  /** Of all that it commits. */
  long checksum() {
    return ByteBuffer.wrap(digest).getLong();
  }

  /** About how many rows it writes. */
  long rows() {
    return effects.stream().anyMatch(StatementEffect::isExecuted)
        ? Bases.ROWS_MAX + 1
        : effects.stream().mapToLong(effect -> effect.changes().size()).sum();
  }

  boolean defines() {
    return effects.stream().anyMatch(effect -> effect.logs(LoggedStatement.Kind.DEFINITION));
  }

  /** It was committed, and has led to this version. */
  void addTo(CommitHistory history, long version) {
    history.add(version, tenure, written, !usedTables.isEmpty());
    if (defines()) {
      history.addDefinition(version);
    }
  }

  List<Notification> notifications() {
    return effects.stream().flatMap(effect -> effect.notifications().stream()).toList();
  }

  /** Why the commits since its statements forbid it; null if they do not. */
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
        : null;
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

  /**
   * Commits it; returns why not, if it fails. The verdict is the same whether or not this replica
   * has run the statements.
   *
   * @param workspace in which it has, if any
   * @param version that the database has afterwards
   * @param beforeDefinition waits until no copy of the tables is being made
   */
  @Nullable SqlReply commit(
      @Nullable Workspace workspace, long version, Runnable beforeDefinition) {
    effects.forEach(
        effect -> database.history().addClosed(effect.closed(), database.state().commands));
    PostgresApplier.Check check = check();
    if (effects.stream().anyMatch(StatementEffect::isExecuted)) {
      return execute(workspace, check, beforeDefinition);
    }
    if (!(check == PostgresApplier.Check.NOTHING && commits(workspace, version))) {
      effects.forEach(effect -> changes.addRows(effect.changes()));
      Set<String> used = new HashSet<>(written);
      if (workspace != null) {
        used.addAll(workspace.lockedTables());
      }
      workspaces.host().overlaps().open(used);
      if (workspace != null) {
        workspace.end();
      }
      PostgresApplier.Outcome outcome = apply(database.workspaces().applier(), check);
      if (outcome == PostgresApplier.Outcome.VIOLATED) {
        return SqlReply.Failed.of("23000", "the transaction violates a deferred constraint");
      } else if (outcome != PostgresApplier.Outcome.COMMITTED) {
        return check == PostgresApplier.Check.CONSTRAINTS_AND_VALUES ? PASSED : UNAPPLIED;
      }
    }
    database.sequences().set(changes.sequences());
    return null;
  }

  /**
   * Members undo it first, so that all replicas do the same. Those who wait for its locks are
   * stopped before, and are analyzed and run again afterwards.
   */
  private @Nullable SqlReply execute(
      @Nullable Workspace workspace, PostgresApplier.Check check, Runnable beforeDefinition) {

    workspaces.hold();
    if (workspace != null) {
      workspace.end();
    }
    if (defines()) {
      workspaces.endDefinitions();
      beforeDefinition.run();
    }
    return new Script(database, effects, check).commit(workspaces::giveWay);
  }

  /**
   * Commits the engine transaction that has run the statements, so that those who wait for its
   * locks find its rows.
   */
  private boolean commits(@Nullable Workspace workspace, long version) {
    if (workspace == null || !workspace.hasTenure() || !Arrays.equals(workspace.digest(), digest)) {
      return false;
    }
    try {
      workspaces.host().announce(version);
      workspace.commit();
      return true;
    } catch (SQLException e) {
      throw new DatabaseBroken("a transaction cannot be committed", e);
    }
  }

  /** Statements that are in the way are stopped first, and then whole transactions. */
  private PostgresApplier.Outcome apply(PostgresApplier applier, PostgresApplier.Check check) {
    try {

      for (Runnable clearing : List.<Runnable>of(workspaces::hold, workspaces::giveWay)) {
        try {
          return applier.commit(changes, check);
        } catch (SQLException e) {
          if (database.engine().kindOf(e) == Engine.FailureKind.FATAL) {
            throw e;
          }
          clearing.run();
        }
      }
      return applier.commit(changes, check);
    } catch (SQLException e) {
      throw new DatabaseBroken(
          "rows cannot be written, though nothing of Lockstep is in their way", e);
    }
  }
}
