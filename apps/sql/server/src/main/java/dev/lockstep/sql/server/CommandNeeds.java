package dev.lockstep.sql.server;

import dev.lockstep.api.Need;
import dev.lockstep.services.command.RefusedException;
import dev.lockstep.sql.message.ExportRequest;
import dev.lockstep.sql.message.SqlCommand;
import dev.lockstep.sql.server.determinism.Grammar;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The rights that commands need. The execution asks for none, because a checkpoint holds commands
 * without their callers' rights.
 */
@NullMarked
final class CommandNeeds {
  private static final List<Need> READING = List.of(Need.all(Need.READ));

  /** Any change can read too. */
  private static final List<Need> WRITING = List.of(Need.all(Need.WRITE), Need.all(Need.READ));

  static final List<Need> DEFINING =
      List.of(Need.all(SqlCommand.DEFINE), Need.all(Need.WRITE), Need.all(Need.READ));

  private CommandNeeds() {}

  /** The lease, if there is one, may hold the beginning of the command that this one carries. */
  static List<Need> of(byte[] bytes, @Nullable SchemaLease lease) {
    try {
      SqlCommand command = SqlCommand.decode(bytes);
      if (command instanceof SqlCommand.Lease use
          && use.action() == SqlCommand.Lease.Action.RUN
          && lease != null) {
        return of(SqlCommand.decode(lease.completedBy(use))).equals(DEFINING) ? DEFINING : WRITING;
      }
      return of(command);
    } catch (RefusedException malformed) {
      return WRITING;
    }
  }

  private static List<Need> of(SqlCommand command) {
    if (command instanceof SqlCommand.RecordLocale || command instanceof SqlCommand.Migrate) {
      return DEFINING;
    } else if (command instanceof SqlCommand.Properties) {
      return List.of();
    } else if (command instanceof SqlCommand.ExecuteNow now) {
      if (now.step().statements().stream().anyMatch(each -> Grammar.isDefinition(each.sql()))) {
        return DEFINING;
      }
      return ExportRequest.SEQUENCES.equals(Export.requestOf(now.step())) ? READING : WRITING;
    }
    return command instanceof SqlCommand.BeginRead
            || command instanceof SqlCommand.Pin
            || command instanceof SqlCommand.CheckLock
            || command instanceof SqlCommand.Rollback
            || command instanceof SqlCommand.Verify
        ? READING
        : WRITING;
  }
}
