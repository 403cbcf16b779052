package dev.lockstep.sql.reader.release6.server;

import dev.lockstep.services.command.RefusedException;
import dev.lockstep.sql.reader.release6.message.Certificate;
import dev.lockstep.sql.reader.release6.message.Endorsement;
import dev.lockstep.sql.reader.release6.message.Notification;
import dev.lockstep.sql.reader.release6.message.SqlCommand;
import dev.lockstep.sql.reader.release6.message.SqlFailure;
import dev.lockstep.sql.reader.release6.message.SqlReply;
import dev.lockstep.sql.reader.release6.server.engine.Engine;
import dev.lockstep.sql.reader.release6.server.engine.PostgresApplier;
import dev.lockstep.sql.reader.release6.server.engine.RowChanges;
import java.nio.ByteBuffer;
import java.sql.SQLException;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Carries out one {@link SqlCommand.Publish}. Service thread only. */
@NullMarked
final class Publication {
  static final SqlReply PASSED =
      new SqlReply.Failed(
          new SqlFailure(
              "40001",
              SqlFailure.conflict().vendorCode(),
              "the transaction conflicts with one that was committed, or the master or the schema has changed; run it again"));

  private static final SqlReply NOT_SERIALIZABLE =
      new SqlReply.Failed(
          new SqlFailure(
              "40001",
              SqlFailure.conflict().vendorCode(),
              "could not serialize access: another serializable transaction has written a table that this one has used; run it again"));

  private final Database database;
  private final Speculation speculation;
  private final Certificate certificate;
  private final List<String> usedTables;
  private final List<StatementEffect> effects;
  private final boolean isLeased;
  private final RowChanges changes = new RowChanges();
  private final Set<String> written = new TreeSet<>();
  private final byte[] digest;
  private final long tenure;
  private final long since;

  /** For a certificate with valid endorsements and at least one effect. */
  Publication(Speculation speculation, SqlCommand.Publish command, boolean isLeased)
      throws RefusedException {
    database = speculation.database();
    this.speculation = speculation;
    this.isLeased = isLeased;
    certificate = command.certificate();
    usedTables = command.tables();
    effects = StatementEffect.of(certificate);
    digest = certificate.digest();
    tenure = certificate.tenure();
    since = effects.stream().mapToLong(StatementEffect::version).min().orElseThrow();
    for (StatementEffect effect : effects) {
      changes.addRows(effect.changes());
      changes.locks().addAll(effect.changes().locks());
      changes.sequences().putAll(effect.changes().sequences());
      effect.changes().sequencesBefore().forEach(changes.sequencesBefore()::putIfAbsent);
      written.addAll(effect.tables());
    }
  }

  /** What it commits. */
  Effect effect() {
    return new Effect(ByteBuffer.wrap(digest).getLong(), changes.size(), changes.locks(), tenure);
  }

  /** The tables that it writes, if it is serializable. */
  Set<String> serializedTables() {
    return usedTables.isEmpty() ? Set.of() : written;
  }

  List<Notification> notifications() {
    return effects.stream().flatMap(effect -> effect.notifications().stream()).toList();
  }

  /** Commits it; returns why not, if it fails. */
  @Nullable SqlReply commit() {
    CommitHistory history = database.history();
    PostgresApplier applier = database.workspaces().applier();
    boolean isOvertaken = history.hasForeignSince(since, tenure);
    if (effects.stream().anyMatch(effect -> history.conflicts(effect, tenure))
        || (isOvertaken && applier.cannotCheck(changes))
        || changes.sequencesBefore().entrySet().stream()
            .anyMatch(each -> !database.sequences().isStill(each.getKey(), each.getValue()))) {
      return PASSED;
    } else if (!usedTables.isEmpty()
        && !written.isEmpty()
        && history.isOutdated(usedTables, since)) {
      return NOT_SERIALIZABLE;
    }
    // Then a correct replica's engine has checked everything, against all commits until now.
    boolean isSafe =
        tenure != Endorsement.NO_TENURE
            && !isOvertaken
            && !isLeased
            && effects.get(effects.size() - 1).isChecked()
            && effects.stream().noneMatch(StatementEffect::hasOwnSettings);
    PostgresApplier.Outcome outcome =
        apply(
            applier,
            isSafe
                ? PostgresApplier.Check.NOTHING
                : isLeased || history.hasDefinitionSince(since)
                    ? PostgresApplier.Check.CONSTRAINTS_AND_VALUES
                    : PostgresApplier.Check.CONSTRAINTS);
    if (outcome != PostgresApplier.Outcome.COMMITTED) {
      return failure(outcome, isOvertaken);
    }
    database.sequences().set(changes.sequences());
    return null;
  }

  private static SqlReply failure(PostgresApplier.Outcome outcome, boolean isOvertaken) {
    if (outcome == PostgresApplier.Outcome.VIOLATED) {
      return new SqlReply.Failed(Commit.Verdict.VIOLATED.failureOrNull());
    }
    return isOvertaken ? PASSED : Transactions.UNAPPLIED;
  }

  /** Statements that are in the way are stopped first, and then whole transactions. */
  private PostgresApplier.Outcome apply(PostgresApplier applier, PostgresApplier.Check check) {
    try {
      if (applier.needsExclusiveAccess(changes)) {
        speculation.stopSnapshotTransactions(() -> false);
      }
      for (Runnable clearing : List.<Runnable>of(speculation::exclusive)) {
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
    } finally {
      speculation.resume();
    }
  }
}
