package dev.lockstep.sql.message;

import dev.lockstep.services.command.ByteReader;
import dev.lockstep.services.command.ByteWriter;
import dev.lockstep.services.command.RefusedException;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/**
 * A step for the committee, with all that it needs to know of its session.
 *
 * @param index seeds its random values
 * @param isLast whether deferred constraints are checked after it
 * @param lockMillis PostgreSQL's {@code lock_timeout}
 * @param answers to what it has {@linkplain Notes#question asked} in earlier runs
 * @param drawn empty unless it has asked for {@link #DRAWN}
 */
@NullMarked
public record Call(
    String schema,
    SqlStep step,
    int index,
    boolean isLast,
    int lockMillis,
    Map<String, Boolean> answers,
    Drawn drawn) {
  /** The question of a statement that uses {@code currval} or {@code lastval}. */
  public static final String DRAWN = "drawn";

  private static final int ANSWERS_MAX = 2000;

  public Call {
    answers = Collections.unmodifiableMap(new TreeMap<>(answers));
  }

  /** The same with values of sequences in its step. */
  public Call with(SqlStep supplied) {
    return new Call(schema, supplied, index, isLast, lockMillis, answers, drawn);
  }

  /** The same with one more answer. */
  public Call with(String question, boolean answer, Drawn values) {
    Map<String, Boolean> more = new TreeMap<>(answers);
    more.put(question, answer);
    return new Call(schema, step, index, isLast, lockMillis, more, values);
  }

  /** Whether replicas would refuse one more answer. */
  public boolean isFull() {
    return answers.size() >= ANSWERS_MAX;
  }

  void write(ByteWriter out) {
    MessageCodec.writeStep(out.text(schema), step);
    out.i32(index).flag(isLast).i32(lockMillis).i32(answers.size());
    answers.forEach((question, answer) -> out.text(question).flag(answer));
    drawn.write(out);
  }

  static Call read(ByteReader in) throws RefusedException {
    String schema = MessageCodec.name(in);
    SqlStep step = MessageCodec.readStep(in);
    int index = in.i32();
    boolean isLast = in.flag();
    int lockMillis = in.i32();
    int count = in.count(5);
    if (lockMillis < 0 || count > ANSWERS_MAX) {
      throw ValueCodec.malformed("A call has a negative timeout or too many answers");
    }
    Map<String, Boolean> answers = new TreeMap<>();
    for (int i = 0; i < count; i++) {
      answers.put(MessageCodec.name(in), in.flag());
    }
    return new Call(schema, step, index, isLast, lockMillis, answers, Drawn.read(in));
  }
}
