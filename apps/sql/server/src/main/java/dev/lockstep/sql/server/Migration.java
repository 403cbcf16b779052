package dev.lockstep.sql.server;

import dev.lockstep.api.AccessControlled;
import dev.lockstep.api.CallKind;
import dev.lockstep.api.DirectQueries;
import dev.lockstep.api.ManagedService;
import dev.lockstep.api.MessageContext;
import dev.lockstep.api.Need;
import dev.lockstep.api.Service;
import dev.lockstep.api.ServiceWarnings;
import dev.lockstep.api.Snapshot;
import dev.lockstep.api.StateSize;
import dev.lockstep.api.VaryingReplies;
import dev.lockstep.protocol.view.View;
import dev.lockstep.replica.ViewFollower;
import dev.lockstep.services.command.RefusedException;
import dev.lockstep.sql.message.SqlCommand;
import dev.lockstep.sql.message.SqlReply;
import dev.lockstep.sql.server.checkpoint.Verification;
import dev.lockstep.sql.server.commit.CommandNeeds;
import dev.lockstep.sql.server.commit.OrderedCommands;
import dev.lockstep.sql.server.determinism.RefusedSql;
import dev.lockstep.sql.server.migration.MigrationLoad;
import dev.lockstep.sql.server.migration.MigrationRefused;
import dev.lockstep.sql.server.state.DatabaseBroken;
import dev.lockstep.sql.server.state.ReplicatedState;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.OptionalInt;
import java.util.OptionalLong;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The service of a group that an earlier release has founded. An {@link EarlierDatabase} executes
 * the log up to the first {@link SqlCommand.Migrate} that succeeds, and the {@link SqlService} all
 * that follows. So a start repeats the migration until a checkpoint covers it.
 */
@NullMarked
public final class Migration
    implements Service,
        AccessControlled,
        DirectQueries,
        ServiceWarnings,
        StateSize,
        VaryingReplies,
        ViewFollower,
        AutoCloseable {
  static final SqlReply PENDING =
      SqlReply.Failed.of(
          SqlCommand.Migrate.PENDING,
          "the database is from an earlier release, and serves once 'lockstep sql up DIR' has migrated it");

  private static final Logger LOG = LoggerFactory.getLogger(Migration.class);

  /** A file in the service's folder. */
  private static final String DONE = "migrated";

  private final SqlService service;
  private final EarlierDatabase.Opener opener;
  private final EarlierDatabase.Host host;
  private @Nullable EarlierDatabase earlier;
  private @Nullable View view;
  private boolean isVerified = true;
  private volatile boolean isDone;

  Migration(SqlService service, EarlierDatabase.Opener opener, EarlierDatabase.Host host) {
    this.service = service;
    this.opener = opener;
    this.host = host;
    service.suspend();
  }

  /** Whether the replica with this service folder has had a migrated database. */
  public static boolean isDoneIn(Path folder) {
    return Files.exists(folder.resolve(DONE));
  }

  private EarlierDatabase earlier() {
    if (earlier == null) {
      try {
        earlier = opener.open(host);
      } catch (IOException | SQLException e) {
        DatabaseBroken broken =
            new DatabaseBroken("the database of the earlier release cannot be opened", e);
        service.onBroken(broken);
        throw broken;
      }
      if (view != null) {
        earlier.enter(view);
      }
      if (!isVerified) {
        earlier.onUnverified();
      }
    }
    return earlier;
  }

  @Override
  public void enter(View next) {
    view = next;
    service.enter(next);
    if (earlier != null) {
      earlier.enter(next);
    }
  }

  @Override
  public List<Need> needs(byte[] command, CallKind kind) {
    return !isDone && kind == CallKind.ORDERED && isEarlier(command)
        ? CommandNeeds.DEFINING
        : service.needs(command, kind);
  }

  private static boolean isEarlier(byte[] command) {
    return command.length == 0 || command[0] != SqlCommand.FORMAT;
  }

  @Override
  public byte[] executeOrdered(byte[] command, MessageContext context) {
    if (isDone) {
      return service.executeOrdered(command, context);
    }
    try {
      if (service.isBroken()) {
        throw SqlService.stop();
      } else if (isEarlier(command)) {
        return earlier().executeOrdered(command, context);
      }
      return (SqlCommand.decode(command) instanceof SqlCommand.Migrate migrate
              ? migrate(migrate, context)
              : PENDING)
          .encode();
    } catch (RefusedException e) {
      return OrderedCommands.malformed(e).encode();
    } catch (IOException | SQLException | RefusedSql | RuntimeException e) {
      service.onBroken(new DatabaseBroken("the migration failed on this replica", e));
      throw SqlService.stop();
    }
  }

  /** Both databases may be in one engine, so the earlier one is put into files first. */
  private SqlReply migrate(SqlCommand.Migrate command, MessageContext context)
      throws IOException, SQLException, RefusedSql {
    if (!service.isCommon(command.locale(), context.instance())) {
      return Verification.NO_COMMON_LOCALE;
    }
    Path files = Files.createDirectories(host.folder().resolve("migration"));
    Path before = files.resolve("checkpoint");
    try {
      try (Snapshot snapshot = earlier().snapshot();
          OutputStream out = Files.newOutputStream(before)) {
        snapshot.writeTo(out);
      }
      MigrationLoad load =
          MigrationLoad.of(
              earlier().finish(),
              files.resolve("rows"),
              command.replacements(),
              context.timestampMicros());
      closeEarlier();
      service.adopt(load, command.locale());
      done();
      LOG.info(
          "replica {}: the database is migrated, and each table has the rows that it had",
          host.self());
      return new SqlReply.Done();
    } catch (MigrationRefused e) {
      try (InputStream in = Files.newInputStream(before)) {
        restore(in);
      }
      return SqlReply.Failed.of("0A000", String.valueOf(e.getMessage()));
    } finally {
      Supervisor.empty(files);
    }
  }

  private void done() throws IOException {
    isDone = true;
    Files.write(host.folder().resolve(DONE), new byte[0]);
  }

  @Override
  public byte[] executeUnordered(byte[] query, MessageContext context) {
    return isDone ? service.executeUnordered(query, context) : PENDING.encode();
  }

  @Override
  public byte @Nullable [] answer(byte[] query, MessageContext context) {
    return isDone || query.length == SqlCommand.RecordLocale.QUERY_BYTES
        ? service.answer(query, context)
        : null;
  }

  @Override
  public List<String> warnings() {
    return isDone
        ? service.warnings()
        : List.of("its database is from an earlier release; 'lockstep sql up DIR' migrates it");
  }

  @Override
  public long stateBytes() {
    return service.stateBytes();
  }

  @Override
  public OptionalLong quotaBytes() {
    return service.quotaBytes();
  }

  @Override
  public OptionalInt quotaFormat() {
    return isDone ? service.quotaFormat() : OptionalInt.empty();
  }

  @Override
  public void setQuotaApprovals(ManagedService.Approvals approvals) {
    service.setQuotaApprovals(approvals);
  }

  @Override
  public String quotaRemedy() {
    return service.quotaRemedy();
  }

  @Override
  public Snapshot snapshot() {
    if (service.isBroken()) {
      throw new IllegalStateException("the database does not work, so there is no state");
    }
    return isDone ? service.snapshot() : earlier().snapshot();
  }

  @Override
  public void restore(InputStream content) throws IOException {
    DataInputStream in = new DataInputStream(new BufferedInputStream(content));
    in.mark(Integer.BYTES);
    boolean isMigrated = in.readInt() >= ReplicatedState.FORMAT;
    in.reset();
    if (isMigrated) {
      closeEarlier();
      service.restore(in);
      done();
    } else {
      isDone = false;
      service.suspend();
      try {
        earlier().restore(in);
      } catch (DatabaseBroken e) {
        throw new IOException(e.getMessage(), e);
      }
    }
  }

  @Override
  public void onUnverified() {
    isVerified = false;
    service.onUnverified();
    if (earlier != null) {
      earlier.onUnverified();
    }
  }

  @Override
  public void onVerified() {
    isVerified = true;
    service.onVerified();
    if (earlier != null) {
      earlier.onVerified();
    }
  }

  private void closeEarlier() {
    if (earlier != null) {
      earlier.close();
      earlier = null;
    }
  }

  /** Closes the earlier database. The service stays open. */
  @Override
  public void close() {
    closeEarlier();
  }
}
