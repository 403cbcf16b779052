package dev.lockstep.sql.reader.release6.server;

import dev.lockstep.sql.reader.release6.message.SqlCommand;
import dev.lockstep.sql.reader.release6.message.SqlReply;
import dev.lockstep.sql.reader.release6.server.determinism.RefusedSql;
import org.jspecify.annotations.NullMarked;

/** Hands out the values of sequences and identity columns. Service thread only. */
@NullMarked
public interface Numbers {
  /** The answer to a client that wants values for itself. */
  SqlReply reserve(SqlCommand.Reserve reserve);

  /** One value for a statement that is executed where it is ordered. */
  long draw(String source) throws RefusedSql;

  /** Returns what undoes all that is drawn from now on. */
  Runnable mark();
}
