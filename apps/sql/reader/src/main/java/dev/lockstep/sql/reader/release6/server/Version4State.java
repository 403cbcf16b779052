package dev.lockstep.sql.reader.release6.server;

import dev.lockstep.services.command.ByteReader;
import dev.lockstep.services.command.ByteWriter;
import dev.lockstep.services.command.RefusedException;
import dev.lockstep.sql.reader.release6.message.ResultHash;
import dev.lockstep.sql.reader.release6.server.determinism.Plan;
import dev.lockstep.sql.reader.release6.server.engine.DatabaseLocale;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** What version 4 of the SQL rules adds to the {@link ReplicatedState}. Service thread only. */
@NullMarked
final class Version4State {
  /** The system property with which an operator accepts another locale than the group's. */
  private static final String ACCEPTED_LOCALE = "lockstep.sql.accept-locale";

  /** Who has the lease, and the time and the seed of its transaction. */
  record Grant(TransactionKey holder, Plan.Circumstances circumstances) {}

  private final byte[] locale;

  /** One for each of the last definitions on PostgreSQL; those before them are older. */
  final List<Footprint> definitions = new ArrayList<>();

  final Interruptions interruptions = new Interruptions();

  /** A {@link Base} begins with each grant, so its log has all that the lease has done. */
  @Nullable Grant grant;

  /** No lease is granted before this time, so that those who waited for the last one get a turn. */
  long nextGrantMicros;

  /**
   * Whether the database was empty at the switch, so that no program relies on earlier defaults.
   */
  final boolean wasNew;

  Version4State(byte[] locale, boolean wasNew) {
    this.wasNew = wasNew;
    this.locale = locale;
  }

  /** Throws {@link UnreproducibleException} if statements could give other results under it. */
  void requireLocale(DatabaseLocale own) {
    String accepting = own.digest().substring(0, 12);
    if (!Arrays.equals(locale, own.bytes())
        && !accepting.equals(System.getProperty(ACCEPTED_LOCALE))) {
      throw new UnreproducibleException(
          "this database's locale "
              + own.name()
              + " sorts text or changes its case differently from the group's. Use the same locale and version of the C library as the group."
              + " If all replicas have moved to this one, start them with -D"
              + ACCEPTED_LOCALE
              + "="
              + accepting);
    }
  }

  void write(ByteWriter out) {
    out.bytes(locale).flag(wasNew).i32(definitions.size());
    definitions.forEach(each -> each.write(out));
    interruptions.write(out);
    out.i64(nextGrantMicros).flag(grant != null);
    if (grant != null) {
      Interruptions.write(out, grant.holder, grant.circumstances);
    }
  }

  static Version4State read(ByteReader in) throws RefusedException {
    Version4State state = new Version4State(in.bytes(ResultHash.BYTES), in.flag());
    for (int i = in.count(Integer.BYTES); i > 0; i--) {
      state.definitions.add(Footprint.read(in));
    }
    state.interruptions.read(in);
    state.nextGrantMicros = in.i64();
    if (in.flag()) {
      state.grant =
          new Grant(Interruptions.readKey(in), new Plan.Circumstances(in.i64(), in.i64()));
    }
    return state;
  }
}
