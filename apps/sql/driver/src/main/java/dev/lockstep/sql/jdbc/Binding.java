package dev.lockstep.sql.jdbc;

import dev.lockstep.sql.message.SqlParameter;
import java.sql.SQLException;
import java.sql.Types;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/**
 * A statement and its parameters as they are sent. It uses only kinds of parameters that replicas
 * of every release bind in the same way, so a group of mixed releases cannot diverge over one.
 */
@NullMarked
record Binding(String sql, List<SqlParameter> parameters) {
  /** Fits arguments to their markers. */
  static Binding of(String sql, List<Argument> arguments, MarkerTypes types) throws SQLException {
    List<SqlParameter> parameters = new ArrayList<>(arguments.size());
    arguments.forEach(argument -> parameters.add(argument.parameter()));
    if (arguments.stream().allMatch(Argument::isPlain)) {
      return new Binding(sql, parameters);
    }
    Markers markers = new Markers(sql);
    if (markers.count() != arguments.size()) {
      return new Binding(sql, parameters); // the replicas report it
    }
    Map<Integer, String> casts = new HashMap<>();
    for (int i = 0; i < arguments.size(); i++) {
      Argument argument = arguments.get(i);
      String type = argument.typeName();
      if (argument.converted() != null) {
        parameters.set(i, argument.forType(types.typeName(markers, i)));
      } else if (type != null && types.isPostgres()) {
        if (!(argument.parameter().valueOrNull() instanceof Object[] elements)) {
          casts.put(i, PostgresArrays.checked(type));
        } else if (!PostgresArrays.isInferred(type, elements)
            && !(type.equals("text") && types.typeName(markers, i).equals("_varchar"))) {
          casts.put(i, PostgresArrays.checked(type) + "[]");
          String literal = PostgresText.of(PostgresArrays.zoned(type, elements));
          parameters.set(i, new SqlParameter(literal, Types.OTHER));
        }
      } else if (type != null
          && type.equals("timestamptz")
          && argument.parameter().valueOrNull() instanceof Object[] elements) {
        Object[] zoned = PostgresArrays.zoned(type, elements);
        parameters.set(i, SqlParameter.of(Arrays.copyOf(zoned, zoned.length, Object[].class)));
      }
    }
    return new Binding(
        casts.isEmpty()
            ? sql
            : markers.replaced(i -> casts.containsKey(i) ? "CAST(? AS " + casts.get(i) + ")" : "?"),
        parameters);
  }
}
