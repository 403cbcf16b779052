package dev.lockstep.sql.server.commit;

import dev.lockstep.api.MessageContext;
import dev.lockstep.services.command.RefusedException;
import dev.lockstep.sql.message.Certificate;
import dev.lockstep.sql.message.Notification;
import dev.lockstep.sql.message.SqlCommand;
import dev.lockstep.sql.message.SqlReply;
import dev.lockstep.sql.server.checkpoint.KeptDatabase;
import dev.lockstep.sql.server.checkpoint.Storage;
import dev.lockstep.sql.server.checkpoint.Verification;
import dev.lockstep.sql.server.state.Database;
import dev.lockstep.sql.server.state.DatabaseBroken;
import dev.lockstep.sql.server.state.Mastership;
import dev.lockstep.sql.server.state.ReplicatedState;
import dev.lockstep.sql.server.state.TransactionKey;
import dev.lockstep.sql.server.transaction.Workspace;
import dev.lockstep.sql.server.transaction.Workspaces;
import java.sql.SQLException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Commits transactions in the order. One serves one command. Service thread only. */
@NullMarked
final class Transactions {
  private final Database database;
  private final Workspaces workspaces;
  private final Verification verification;
  private final Storage storage;
  private final KeptDatabase kept;
  private final Outcomes.Name name;
  private final ReplicatedState state;
  private final Mastership mastership;
  private long outcome = Outcomes.NOTHING;

  Transactions(
      Workspaces workspaces,
      Verification verification,
      Storage storage,
      KeptDatabase kept,
      Outcomes.Name name,
      Mastership mastership) {
    database = workspaces.database();
    this.workspaces = workspaces;
    this.verification = verification;
    this.storage = storage;
    this.kept = kept;
    this.name = name;
    state = database.state();
    this.mastership = mastership;
  }

  /** Of the command; see {@link Outcomes}. */
  long outcome() {
    return outcome;
  }

  SqlReply publish(SqlCommand.Part part, MessageContext context) throws RefusedException {
    SqlCommand whole = joined(part, context);
    if (whole == null) {
      return state.parts.has(context.client(), part)
          ? new SqlReply.Done()
          : new SqlReply.Deferred();
    }
    return whole instanceof SqlCommand.Publish command && command.defines() == part.defines()
        ? publish(command, context)
        : SqlReply.Failed.of("08P01", "only a commit comes in parts, which ask for its rights");
  }

  /** Null until the last part. Its bytes are not kept beside the command. */
  private @Nullable SqlCommand joined(SqlCommand.Part part, MessageContext context)
      throws RefusedException {
    byte[] whole = state.parts.add(context.client(), part, context.timestampMicros());
    return whole == null || whole.length == 0 ? null : SqlCommand.decode(whole);
  }

  SqlReply publish(SqlCommand.Publish command, MessageContext context) throws RefusedException {
    Certificate certificate = command.certificate();
    Workspace workspace =
        workspaces.seize(new TransactionKey(context.client(), certificate.transaction()));
    try {
      if (certificate.effects().isEmpty()) {
        return SqlReply.Failed.of("08P01", "a commit carries the effects of its transaction");
      } else if (!verification.isCertified(
          context.client(), certificate, context.instance(), state.members)) {
        verification
            .falseEndorsers(context.client(), certificate, context.instance(), state.members)
            .findFirst()
            .ifPresent(replica ->
                mastership.replace(replica, context.client(), context.timestampMicros()));
        return Publication.PASSED;
      }
      Publication publication = new Publication(workspaces, storage, command);
      return publication.defines() && !command.defines()
          ? SqlReply.Failed.of("08P01", "a commit that changes the schema must ask for that right")
          : commit(publication, workspace, context.timestampMicros());
    } finally {
      if (workspace != null) {
        workspace.end();
      }
    }
  }

  private SqlReply commit(Publication publication, @Nullable Workspace workspace, long now) {
    SqlReply failure = publication.refusal();
    if (failure == null) {
      publication.closeTables();
      failure =
          kept.commit(
              name.key(),
              now,
              mark -> publication.commit(workspace, mark, verification::awaitReaders),
              () -> publication.repeat(name.position()),
              Publication.PASSED);
    }
    if (failure == null) {
      state.version++;

      outcome = Outcomes.committed(publication.checksum());

      publication.addTo(database.history(), state.version);
      send(publication.notifications());
    }

    return failure != null ? failure : new SqlReply.Committed(state.version);
  }

  /** As in PostgreSQL, a transaction sends equal notifications once. */
  private void send(List<Notification> notifications) {
    if (!notifications.isEmpty()) {
      Set<Notification> distinct = new LinkedHashSet<>(notifications);
      database.notifications().add(state.notified, distinct);
      state.notified += distinct.size();
    }
  }

  SqlReply pin(TransactionKey key, int attempt, long now) {
    try {
      if (kept.isCurrent() && attempt == SqlCommand.Pin.SNAPSHOT) {
        workspaces.pin(key, state.version);
      } else if (kept.isCurrent()) {
        workspaces.start(key, attempt, state.version);
      }
    } catch (SQLException e) {
      throw new DatabaseBroken("no transaction can be begun", e);
    }
    return new SqlReply.Pinned(mastership.standing(now));
  }
}
