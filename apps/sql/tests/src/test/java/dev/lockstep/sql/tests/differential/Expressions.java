package dev.lockstep.sql.tests.differential;

import dev.lockstep.sql.tests.differential.Table.Column;
import java.util.List;
import java.util.UUID;

/**
 * Generates typed expressions over some columns. Their values are defined, and they cannot fail, so
 * the order in which an engine evaluates them does not matter.
 */
final class Expressions {
  private final Dice dice;
  private final List<Column> scope;
  private final int parameterChance;

  /**
   * @param parameters whether literals may become parameters
   */
  Expressions(Dice dice, List<Column> scope, boolean parameters) {
    this.dice = dice;
    this.scope = scope;
    parameterChance = parameters ? 40 : 0;
  }

  /** The columns that expressions may use, with a prefix such as {@code a.} before their names. */
  static List<Column> scope(String prefix, List<Column> columns) {
    return columns.stream()
        .filter(column -> !column.open)
        .map(column -> {
          Column copy = new Column(prefix + column.name, column.type);
          copy.userType = column.userType;
          return copy;
        })
        .toList();
  }

  /** A column that can be sorted and grouped, or null. */
  Column ordered() {
    return dice.pick(scope.stream().filter(column -> column.type.isOrdered()).toList());
  }

  /** A column of the type, or else a literal. */
  String column(Type type) {
    Column column = dice.pick(scope.stream().filter(each -> each.type == type).toList());
    return column == null ? "(" + type.literal(dice) + ")" : column.name;
  }

  /** A literal or a parameter, for a place where the engine knows the type. */
  String constant(Type type) {
    String literal = type.literal(dice);
    return dice.percent(parameterChance) ? Type.parameter(literal) : literal;
  }

  String of(Type type, int depth) {
    if (depth == 0 || !type.isOrdered() || dice.percent(40)) {
      return dice.percent(85) ? column(type) : "(" + type.literal(dice) + ")";
    }
    String one = of(type, depth - 1);
    return switch (dice.below(8)) {
      case 0 -> "coalesce(%s, %s)".formatted(one, type.literal(dice));
      case 1 ->
          "case when %s then %s else %s end".formatted(predicate(depth - 1), one, of(type, 0));
      case 2 -> "%s(%s, %s)".formatted(dice.oneOf("nullif", "greatest", "least"), one, of(type, 0));
      default -> function(type, one, depth - 1);
    };
  }

  private String function(Type type, String one, int depth) {
    return switch (type) {
      case INT ->
          switch (dice.below(5)) {
            case 0 -> "char_length(" + of(Type.TEXT, depth) + ")";
            case 1 -> "cast(extract(month from " + column(Type.DATE) + ") as int)";
            case 2 -> dice.oneOf("abs(%s)", "mod(%s, 3)", "(%s / 2)").formatted(one);
            default -> "(" + one + dice.oneOf(" + ", " - ") + of(type, 0) + ")";
          };
      case BIGINT -> "(" + one + " + cast(" + of(Type.INT, depth) + " as bigint))";
      case DECIMAL ->
          dice.oneOf("round(%s, 1)", "(%s * 2)", "(%s + 0.05)", "floor(%s)").formatted(one);
      case TEXT ->
          dice.oneOf(
                  "upper(%s)",
                  "lower(%s)",
                  "trim(%s)",
                  "replace(%s, 'a', 'b')",
                  "substring(%s from 1 for 3)",
                  "(%s || 'x')",
                  "concat(%s, '-')")
              .formatted(one);
      case BOOLEAN -> "(" + predicate(depth) + ")";
      case DATE -> "cast(" + column(Type.TIMESTAMP) + " as date)";
      case TIMESTAMP ->
          dice.oneOf("(%s + interval '1' day)", "date_trunc('month', %s)").formatted(one);
      case DOUBLE -> "(" + one + " + " + of(type, 0) + ")";
      default -> one;
    };
  }

  String predicate(int depth) {
    if (depth > 0 && dice.percent(30)) {
      return dice.oneOf("(%s and %s)", "(%s or %s)", "not (%s or %s)")
          .formatted(predicate(depth - 1), predicate(depth - 1));
    }
    Column column = dice.pick(scope);
    if (column == null) {
      return dice.oneOf("1 = 1", "1 < 0");
    } else if (column.type == Type.ENUM) {
      return column.name + dice.oneOf(" = '", " <> '") + column.userType.labels.get(0) + "'";
    } else if (!column.type.isOrdered()) {
      return column.name + dice.oneOf(" is null", " is not null");
    }
    Type type = column.type;
    String operator = dice.oneOf(" = ", " <> ", " < ", " <= ", " > ", " >= ");
    return column.name
        + switch (dice.below(9)) {
          case 0 -> dice.oneOf(" is null", " is not null");
          case 1 -> " between " + constant(type) + " and " + constant(type);
          case 2 -> dice.oneOf(" in (", " not in (") + constant(type) + ", " + constant(type) + ")";
          case 3 -> dice.oneOf(" is distinct from ", " is not distinct from ") + of(type, 0);
          case 4 -> operator + of(type, depth);
          case 5 -> special(type, operator);
          default -> operator + constant(type);
        };
  }

  private String special(Type type, String operator) {
    if (type == Type.TEXT) {
      return dice.oneOf(" like 'a%'", " not like '%b_'", " ilike '%A%'", " ~ '^[a-z]+$'");
    } else if ((type == Type.DATE || type == Type.TIMESTAMP)
        && dice.has(Dice.Feature.VOLATILE_FUNCTIONS)) {
      return operator + dice.oneOf("current_date", "localtimestamp", "current_timestamp");
    }
    return operator + constant(type);
  }

  /** A time or random value of the type, or null if there is no such function. */
  static String volatileValue(Dice dice, Type type) {
    return switch (type) {
      case DATE -> dice.oneOf("current_date", "cast(now() as date)");
      case TIMESTAMP ->
          dice.oneOf(
              "localtimestamp",
              "current_timestamp",
              "now()",
              "localtimestamp(3)",
              "timezone('utc', now())");
      case TIMESTAMPTZ ->
          dice.oneOf(
              "current_timestamp",
              "now()",
              "current_timestamp(3)",
              dice.oneOf("transaction_timestamp()", "statement_timestamp()", "clock_timestamp()"));
      case UUID -> "gen_random_uuid()";
      case DOUBLE -> "random()";
      default -> null;
    };
  }
}
