package dev.lockstep.sql.reader.release6.server;

import dev.lockstep.sql.reader.release6.message.Ability;
import dev.lockstep.sql.reader.release6.server.engine.Engine;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/** Holds the current {@link Base}, and decides when to begin the next. Service thread only. */
@NullMarked
final class Bases {
  /**
   * Under version 3 of the SQL rules, the rows after which a base ends. Until then the engine keeps
   * their old versions, and every start writes them again.
   */
  static final long ROWS_MAX = 100_000;

  /** The same for its age, if any row was written. No transaction is rolled back for this. */
  static final long AGE_MICROS_MAX = 30_000_000;

  /** How often new transactions are held back for an old base, if some are always open. */
  static final long PAUSE_PERIOD_MICROS = 300_000_000;

  private final Database database;
  private final OpenTransactions open;
  private final SqlSettings settings;

  /** Retired bases from which a checkpoint may still be written. */
  private final List<Base> earlier = new ArrayList<>();

  private Base current;
  private boolean draining;
  private boolean pausing;
  private long drainUntilMicros;

  Bases(Database database, OpenTransactions open, SqlSettings settings, ReplicatedState state) {
    this.database = database;
    this.open = open;
    this.settings = settings;
    current = of(database, state);
  }

  private static Base of(Database database, ReplicatedState state) {
    if (database.has(Ability.COMMITTEE)) {
      database
          .history()
          .condense(
              database.tables().stream()
                  .map(table -> database.workspaces().root(table.qualified()))
                  .collect(Collectors.toSet()));
    }
    return new Base(
        new Base.Head(state.encode(), state.rulesVersion()),
        database.begin("", Engine.Patience.SHORT),
        database.tables());
  }

  Base current() {
    return current;
  }

  /** Whether no transaction may begin until the next base has. */
  boolean isDraining() {
    return draining || pausing;
  }

  /** Ends all bases, and waits until no checkpoint reads their tables any more. */
  void retireAndAwait() {
    earlier.forEach(Base::retireAndAwait);
    earlier.clear();
    current.retireAndAwait();
  }

  /** Begins the next one. No transaction is open, and the current one is retired. */
  void begin(ReplicatedState state) {
    current = of(database, state);
    draining = false;
    pausing = false;
    database.locks().begin(state.version);
  }

  /** Begins the next one when much has happened, at a moment without open transactions. */
  void renewIfDue(ReplicatedState state, long nowMicros) {
    if (state.grantOrNull() != null) {
      return;
    }
    long rows = database.has(Ability.BOUNDED_BASES) ? current.rows() : 0;
    if (!draining && (current.logBytes() > settings.baseBytesMax() || rows > ROWS_MAX)) {
      draining = true;
      drainUntilMicros = nowMicros + settings.drainMicros();
    }
    long age = rows > 0 ? current.ageMicros(nowMicros) : 0;
    boolean old = age > AGE_MICROS_MAX;
    pausing = age >= PAUSE_PERIOD_MICROS && age % PAUSE_PERIOD_MICROS < settings.drainMicros();
    // An end that is further off than a whole drain dates from before a correction of the time.
    boolean isDrained =
        draining
            && (nowMicros >= drainUntilMicros
                || drainUntilMicros - nowMicros > settings.drainMicros());
    if (((draining || old) && open.isEmpty()) || isDrained) {
      renew(state);
    }
  }

  /** Rolls back the open transactions, and begins the next one. */
  void renew(ReplicatedState state) {
    open.interruptAll(state);
    current.retire();
    earlier.add(current);
    earlier.removeIf(Base::isClosed);
    begin(state);
  }
}
