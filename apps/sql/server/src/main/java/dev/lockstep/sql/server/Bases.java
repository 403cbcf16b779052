package dev.lockstep.sql.server;

import dev.lockstep.sql.server.engine.Engine;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Holds the current {@link Base}, and decides when to begin the next. Service thread only. */
@NullMarked
final class Bases {
  private final Database database;
  private final OpenTransactions open;
  private final SqlSettings settings;

  /** Retired bases from which a checkpoint may still be written. */
  private final List<Base> earlier = new ArrayList<>();

  private Base current;
  private boolean draining;
  private long drainUntilMicros;

  Bases(Database database, OpenTransactions open, SqlSettings settings, ReplicatedState state) {
    this.database = database;
    this.open = open;
    this.settings = settings;
    current = of(database, state);
  }

  private static Base of(Database database, ReplicatedState state) {
    return new Base(
        new Base.Head(state.encode(), database.isVersion2()),
        database.begin("", Engine.Patience.SHORT),
        database.tables());
  }

  Base current() {
    return current;
  }

  /** Whether no transaction may begin until the next base has. */
  boolean isDraining() {
    return draining;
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
  }

  /** Begins the next one when much has happened, at a moment without open transactions. */
  void renewIfDue(ReplicatedState state, long nowMicros) {
    if (!draining && current.logBytes() > settings.baseBytesMax()) {
      draining = true;
      drainUntilMicros = nowMicros + settings.drainMicros();
    }
    if (draining && (open.isEmpty() || nowMicros >= drainUntilMicros)) {
      open.abandonAll();
      current.retire();
      earlier.add(current);
      earlier.removeIf(Base::isClosed);
      begin(state);
    }
  }
}
