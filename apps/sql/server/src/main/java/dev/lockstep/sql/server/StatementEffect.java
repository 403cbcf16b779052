package dev.lockstep.sql.server;

import dev.lockstep.services.command.ByteReader;
import dev.lockstep.services.command.ByteWriter;
import dev.lockstep.services.command.RefusedException;
import dev.lockstep.sql.message.Certificate;
import dev.lockstep.sql.message.Notification;
import dev.lockstep.sql.server.engine.RowChanges;
import dev.lockstep.sql.server.engine.RowLock;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.NullMarked;

/**
 * All that the order needs to know of one statement that a committee has run.
 *
 * @param version its locks have held since the database had so many commits
 * @param showsEarlierHolders whether any conflicting lock since then counts, as at {@link
 *     Isolation#SNAPSHOT}
 * @param isChecked whether the engine has checked all constraints, also the deferred ones
 * @param hasOwnSettings whether a CHECK may have passed only under the settings of its session
 * @param lasting the text of a {@code SET CONSTRAINTS} or {@code LOCK TABLE}, or empty
 * @param tables those whose rows it has written, as {@link RowLock}s name them
 * @param changes with all its locks
 */
@NullMarked
record StatementEffect(
    long version,
    boolean showsEarlierHolders,
    boolean isChecked,
    boolean hasOwnSettings,
    String lasting,
    Set<String> tables,
    RowChanges changes,
    List<Notification> notifications) {
  private static final int TEXT_BYTES_MAX = 1 << 20;

  /** The tables that it has written or locked. */
  Set<String> usedTables() {
    Set<String> used = new HashSet<>(tables);
    changes.locks().forEach(lock -> used.add(lock.table()));
    return used;
  }

  /** The version comes first, because clients compare effects without it. */
  byte[] encode() {
    ByteWriter out =
        new ByteWriter()
            .i64(version)
            .flag(showsEarlierHolders)
            .flag(isChecked)
            .flag(hasOwnSettings)
            .text(lasting)
            .i32(tables.size());
    new TreeSet<>(tables).forEach(out::text);
    out.bytes(changes.encode()).i32(notifications.size());
    notifications.forEach(each -> each.write(out));
    return out.toByteArray();
  }

  static List<StatementEffect> of(Certificate certificate) throws RefusedException {
    List<StatementEffect> effects = new ArrayList<>();
    for (byte[] each : certificate.effects()) {
      effects.add(decode(new ByteReader(each)));
    }
    return effects;
  }

  private static StatementEffect decode(ByteReader in) throws RefusedException {
    long version = in.i64();
    boolean showsEarlierHolders = in.flag();
    boolean isChecked = in.flag();
    boolean hasOwnSettings = in.flag();
    String lasting = in.string(TEXT_BYTES_MAX);
    Set<String> tables = new TreeSet<>();
    for (int i = in.count(Integer.BYTES); i > 0; i--) {
      tables.add(in.string(TEXT_BYTES_MAX));
    }
    RowChanges changes = RowChanges.decode(in.bytes(Integer.MAX_VALUE));
    List<Notification> notifications = new ArrayList<>();
    for (int i = in.count(2 * Long.BYTES); i > 0; i--) {
      notifications.add(Notification.read(in));
    }
    in.end();
    return new StatementEffect(
        version,
        showsEarlierHolders,
        isChecked,
        hasOwnSettings,
        lasting,
        tables,
        changes,
        notifications);
  }
}
