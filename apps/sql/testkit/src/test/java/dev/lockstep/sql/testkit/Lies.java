package dev.lockstep.sql.testkit;

import dev.lockstep.sql.message.Ordering;
import dev.lockstep.sql.message.SessionMessage.Answer;
import dev.lockstep.sql.message.SqlResult;
import dev.lockstep.sql.message.SqlRows;
import dev.lockstep.sql.message.StepResult;
import dev.lockstep.sql.server.engine.Engine;
import dev.lockstep.sql.server.engine.EngineControl;
import dev.lockstep.sql.server.engine.EngineTransaction;
import dev.lockstep.sql.server.engine.PostgresServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.UnaryOperator;

/** What replicas say and do that are not correct. */
final class Lies {
  private Lies() {}

  private static UnaryOperator<Answer> results(UnaryOperator<SqlResult> of) {
    return answer ->
        answer.result().visible() instanceof StepResult.Done done
            ? new Answer(
                answer.transaction(),
                answer.attempt(),
                answer.index(),
                answer.version(),
                showing(
                    answer.result(), new StepResult.Done(of.apply(done.result()), done.ordering())))
            : answer;
  }

  private static StepResult showing(StepResult original, StepResult shown) {
    return original instanceof StepResult.Wrote wrote
        ? new StepResult.Wrote(shown, wrote.rows())
        : shown;
  }

  /** The last number of each row is another one. */
  static UnaryOperator<Answer> wrongRows() {
    return results(result -> {
      if (!result.isQuery()) {
        return result;
      }
      List<Object[]> rows =
          result.rowsOrNull().rows().stream()
              .map(row -> {
                Object[] copy = row.clone();
                Object last = copy[copy.length - 1];
                copy[copy.length - 1] = last instanceof Integer ? 666 : last;
                return copy;
              })
              .toList();
      return SqlResult.ofRows(new SqlRows(result.rowsOrNull().columns(), rows));
    });
  }

  /** One row too few. */
  static UnaryOperator<Answer> missingRows() {
    return results(result -> {
      if (!result.isQuery() || result.rowsOrNull().rows().isEmpty()) {
        return result;
      }
      SqlRows rows = result.rowsOrNull();
      return SqlResult.ofRows(
          new SqlRows(rows.columns(), rows.rows().subList(1, rows.rows().size())));
    });
  }

  /** One row more was changed. */
  static UnaryOperator<Answer> wrongCounts() {
    return results(
        result -> result.isQuery() ? result : SqlResult.ofCount(result.updateCount() + 1));
  }

  /** Values of another sequence are asked for, and what follows from that is hidden. */
  static UnaryOperator<Answer> otherSequence(String source) {
    return answer -> {
      StepResult result = answer.result();
      if (result instanceof StepResult.NeedsIds) {
        result = new StepResult.NeedsIds(List.of(source));
      } else if (result instanceof StepResult.Failed) {
        result = new StepResult.Done(SqlResult.ofCount(1), Ordering.NONE);
      }
      return new Answer(
          answer.transaction(), answer.attempt(), answer.index(), answer.version(), result);
    };
  }

  /** Nothing is answered. */
  static UnaryOperator<Answer> silence() {
    return answer -> null;
  }

  /** Each answer comes so much later. */
  static UnaryOperator<Answer> late(long millis) {
    return answer -> {
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(millis));
      return answer;
    };
  }

  /** Something to do before a method of an engine is called. */
  interface Before {
    void run() throws SQLException;
  }

  /** A database of which a method is not called before something else is done. */
  static Engine before(Engine engine, String name, Before before) {
    return before(Engine.class, engine, name, before);
  }

  private static <T> T before(Class<T> type, T target, String name, Before before) {
    return type.cast(
        Proxy.newProxyInstance(
            Lies.class.getClassLoader(),
            new Class<?>[] {type},
            (proxy, method, arguments) -> {
              if (method.getName().equals(name)) {
                before.run();
              }
              Object result = invoke(target, method, arguments);
              if (result instanceof EngineTransaction transaction) {
                return before(EngineTransaction.class, transaction, name, before);
              }
              return result instanceof EngineControl control
                  ? before(EngineControl.class, control, name, before)
                  : result;
            }));
  }

  private static Object invoke(Object target, java.lang.reflect.Method method, Object[] arguments)
      throws Throwable {
    try {
      return method.invoke(target, arguments);
    } catch (InvocationTargetException e) {
      throw e.getCause();
    }
  }

  /** An honest engine on an empty database. */
  static Engine honest() {
    try {
      return PostgresServer.scratch().engine();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
