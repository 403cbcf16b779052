package dev.lockstep.sql.server.checkpoint;

import dev.lockstep.sql.server.SqlSettings;
import dev.lockstep.sql.server.engine.Engine;
import dev.lockstep.sql.server.state.Database;
import dev.lockstep.sql.server.state.ReplicatedState;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/** Holds the current {@link Base}, and decides when to begin the next. Service thread only. */
@NullMarked
public final class Bases {
  /**
   * The rows after which a base ends. Until then the engine keeps their old versions, and every
   * start writes them again.
   */
  public static final long ROWS_MAX = 100_000;

  /** The same for its age, if any row was written. */
  public static final long AGE_MICROS_MAX = 30_000_000;

  private final Database database;

  private final SqlSettings settings;

  /** Retired bases from which a checkpoint may still be written. */
  private final List<Base> earlier = new ArrayList<>();

  private Base current;

  public Bases(Database database, SqlSettings settings, ReplicatedState state) {
    this.database = database;

    this.settings = settings;
    current = of(database, state);
  }

  private static Base of(Database database, ReplicatedState state) {
    database
        .history()
        .retain(
            database.tables().stream()
                .map(table -> database.workspaces().root(table.qualified()))
                .collect(Collectors.toSet()));
    return new Base(
        state.encode(), database.begin("", Engine.Patience.UNLIMITED), database.tables());
  }

  public Base current() {
    return current;
  }

  /** Ends all bases, and waits until no checkpoint reads their tables any more. */
  public void retireAndAwait() {
    earlier.forEach(Base::retireAndAwait);
    earlier.clear();
    current.retireAndAwait();
  }

  /** Begins the next one. The current one is retired. */
  public void begin(ReplicatedState state) {
    current = of(database, state);
  }

  /** Begins the next one when much has happened. */
  public void renewIfDue(ReplicatedState state, long nowMicros) {
    long rows = current.rows();
    if (current.logBytes() > settings.baseBytesMax()
        || rows > ROWS_MAX
        || (rows > 0 && current.ageMicros(nowMicros) > AGE_MICROS_MAX)) {
      renew(state);
    }
  }

  /** Retires the current one, and begins the next. */
  public void renew(ReplicatedState state) {

    current.retire();
    earlier.add(current);
    earlier.removeIf(Base::isClosed);
    begin(state);
  }
}
