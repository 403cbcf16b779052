package dev.lockstep.sql.server.statement;

import dev.lockstep.services.command.ByteReader;
import dev.lockstep.services.command.ByteWriter;
import dev.lockstep.services.command.RefusedException;
import dev.lockstep.sql.message.Certificate;
import dev.lockstep.sql.message.Notification;
import dev.lockstep.sql.message.SqlStatement;
import dev.lockstep.sql.server.engine.RowChanges;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * All that the order needs to know of one statement that a committee has run.
 *
 * @param version its locks have held since the database had so many commits
 * @param isChecked whether the engine has checked all constraints, also the deferred ones
 * @param isDoubtful whether its rows may not be what the engine has checked: a CHECK may have
 *     passed only under the settings of its session, or a function may have forged them
 * @param tables those whose rows it has written, by the names of their roots
 * @param steady the tables that no commit may have written since its version
 * @param closed the tables that it has locked against writers, and no earlier effect has. Values of
 *     sequences that were reserved before its commit cannot be written to them afterwards
 */
@NullMarked
public record StatementEffect(
    long version,
    boolean isChecked,
    boolean isDoubtful,
    Set<String> tables,
    Set<String> steady,
    Set<String> closed,
    RowChanges changes,
    List<Notification> notifications,
    @Nullable LoggedStatement statement) {
  private static final int NAME_BYTES_MAX = 4096;

  /** As parts, joined, cut into effects, and decoded. */
  private static final int COPIES = 4;

  /** What a row, a statement or a value takes in the heap beside its bytes. */
  private static final int ITEM_BYTES = 200;

  /** An empty effect takes as much as so many of those. */
  private static final int EFFECT_ITEMS = 5;

  public boolean logs(LoggedStatement.Kind kind) {
    return statement != null && statement.kind() == kind;
  }

  /** Whether every replica executes its statement at the commit. */
  public boolean isExecuted() {
    return logs(LoggedStatement.Kind.DEFINITION) || logs(LoggedStatement.Kind.CHANGE);
  }

  /** A bound on the heap that a replica needs to commit it, if it is encoded in so many bytes. */
  public long heapBytes(int bytes) {
    long items = EFFECT_ITEMS + changes.size() + notifications.size();
    if (statement != null) {
      for (SqlStatement each : statement.step().statements()) {
        items += 1 + each.parameters().size();
      }
    }
    return (long) COPIES * bytes + ITEM_BYTES * items;
  }

  public byte[] encode() {
    ByteWriter out = new ByteWriter().i64(version).flag(isChecked).flag(isDoubtful);
    for (Set<String> names : List.of(tables, steady, closed)) {
      out.i32(names.size());
      new TreeSet<>(names).forEach(out::text);
    }
    out.bytes(changes.encode()).i32(notifications.size());
    notifications.forEach(each -> each.write(out));
    out.flag(statement != null);
    if (statement != null) {
      statement.write(out);
    }
    return out.toByteArray();
  }

  public static List<StatementEffect> of(Certificate certificate) throws RefusedException {
    List<StatementEffect> effects = new ArrayList<>();
    for (byte[] each : certificate.effects()) {
      ByteReader in = new ByteReader(each);
      effects.add(
          new StatementEffect(
              in.i64(),
              in.flag(),
              in.flag(),
              names(in),
              names(in),
              names(in),
              RowChanges.decode(in.bytes(Integer.MAX_VALUE)),
              notifications(in),
              in.flag() ? LoggedStatement.read(in) : null));
      in.end();
    }
    return effects;
  }

  private static Set<String> names(ByteReader in) throws RefusedException {
    Set<String> names = new TreeSet<>();
    for (int i = in.count(Integer.BYTES); i > 0; i--) {
      names.add(in.string(NAME_BYTES_MAX));
    }
    return names;
  }

  private static List<Notification> notifications(ByteReader in) throws RefusedException {
    List<Notification> notifications = new ArrayList<>();
    for (int i = in.count(2 * Long.BYTES); i > 0; i--) {
      notifications.add(Notification.read(in));
    }
    return notifications;
  }
}
