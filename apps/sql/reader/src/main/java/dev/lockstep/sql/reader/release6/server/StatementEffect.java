package dev.lockstep.sql.reader.release6.server;

import dev.lockstep.services.command.ByteReader;
import dev.lockstep.services.command.RefusedException;
import dev.lockstep.sql.reader.release6.message.Certificate;
import dev.lockstep.sql.reader.release6.message.Notification;
import dev.lockstep.sql.reader.release6.server.engine.RowChanges;
import dev.lockstep.sql.reader.release6.server.engine.RowLock;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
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

  /** The locks that {@code FOR UPDATE} and the like have taken. */
  Set<RowLock> explicitLocks() {
    return changes.locks().stream()
        .filter(lock -> lock.mode() != RowLock.Mode.WRITE && lock.mode() != RowLock.Mode.REFERENCE)
        .collect(Collectors.toSet());
  }

  /**
   * Whether it is a {@code LOCK TABLE} that holds up inserts, of which the order remembers no
   * locks.
   */
  boolean keepsWritersOut() {
    return !lasting.isEmpty() && !explicitLocks().isEmpty();
  }

  /** The tables that it has written or locked. */
  Set<String> usedTables() {
    Set<String> used = new HashSet<>(tables);
    changes.locks().forEach(lock -> used.add(lock.table()));
    return used;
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
