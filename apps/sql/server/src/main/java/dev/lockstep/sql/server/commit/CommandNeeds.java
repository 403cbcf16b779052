package dev.lockstep.sql.server.commit;

import dev.lockstep.api.Need;
import dev.lockstep.services.command.RefusedException;
import dev.lockstep.sql.message.SqlCommand;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** The rights that commands need. */
@NullMarked
public final class CommandNeeds {
  private static final List<Need> READING = List.of(Need.all(Need.READ));

  /** Any change can read too. */
  private static final List<Need> WRITING = List.of(Need.all(Need.WRITE), Need.all(Need.READ));

  public static final List<Need> DEFINING =
      List.of(Need.all(SqlCommand.DEFINE), Need.all(Need.WRITE), Need.all(Need.READ));

  private CommandNeeds() {}

  public static List<Need> of(byte[] bytes) {
    try {
      return switch (SqlCommand.decode(bytes)) {
        case SqlCommand.Properties _ -> List.of();
        case SqlCommand.RecordLocale _, SqlCommand.Migrate _ -> DEFINING;
        case SqlCommand.Publish publish when publish.defines() -> DEFINING;
        case SqlCommand.Part part when part.defines() -> DEFINING;
        case SqlCommand.ListSequences list when list.raisedBy() == 0 -> READING;
        case SqlCommand.Pin _, SqlCommand.Verify _ -> READING;

        default -> WRITING;
      };
    } catch (RefusedException malformed) {
      return WRITING;
    }
  }
}
