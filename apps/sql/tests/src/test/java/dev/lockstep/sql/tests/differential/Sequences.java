package dev.lockstep.sql.tests.differential;

/** Generates statements that create, alter and use sequences. */
final class Sequences {
  private static final int SEQUENCES_MAX = 5;

  private final Dice dice;
  private final Schema schema;
  private final Comparison both;

  Sequences(Dice dice, Schema schema, Comparison both) {
    this.dice = dice;
    this.schema = schema;
    this.both = both;
  }

  static String nextValue(Dice dice, Counter sequence) {
    return "nextval(" + nameAsText(sequence) + ")";
  }

  private static String nameAsText(Counter sequence) {
    return "'" + sequence.name.replace("'", "''") + "'";
  }

  /** Takes values of a sequence, if there is one. */
  void draw() {
    Counter sequence = dice.pick(schema.sequences);
    if (sequence == null) {
      return;
    }
    String call =
        sequence.name.matches("\\w+") && dice.percent(40)
            ? "nextval(" + nameAsText(sequence) + ")"
            : nextValue(dice, sequence);
    int form = dice.below(6);
    String label = form == 0 ? "nextval" : "n";
    Sql sql =
        Sql.query(
                switch (form) {
                  case 0 -> "select " + call + "";
                  case 1 -> "select " + call + " as n from " + "generate_series(1, 3)";
                  case 2 -> "select generate_series(1, 3), %s as n".formatted(call);
                  default -> "select " + call + " as n";
                })
            .open(label);
    if (sequence.mayRunOut(form == 1 || form == 2 ? 3 : 1)) {
      sql.mayFailWith("2200H");
    }
    both.run(sql);
    Answer answer = both.last();
    if (answer.succeeded()) {
      both.accept(sequence, answer.rows().stream().map(row -> row.get(row.size() - 1)).toList());
    }
    sequence.mayHaveSkipped();
  }

  void define() {
    Counter sequence = dice.pick(schema.sequences);
    if (sequence == null || schema.sequences.size() < SEQUENCES_MAX && dice.percent(25)) {
      create();
      return;
    }
    switch (dice.below(8)) {
      case 0 -> {
        if (both.define("drop sequence " + dice.maybe(30, "if exists ") + sequence.name)) {
          schema.sequences.remove(sequence);
        }
      }
      case 1 -> rename(sequence);
      case 2 -> setValue(sequence);
      case 3, 4 -> changeIncrement(sequence);
      default -> restart(sequence);
    }
    if (dice.percent(70)) {
      draw();
    }
  }

  private void create() {
    String name =
        (schema.schemas.isEmpty() || dice.percent(70) ? "" : dice.pick(schema.schemas) + ".")
            + schema.newName("s");
    Counter sequence =
        new Counter(
            name,
            dice.percent(50) ? 1 : dice.between(2, 20),
            dice.percent(50) ? 1 : dice.between(2, 50));
    String options = "";
    switch (dice.below(5)) {
      case 0 -> sequence = new Counter(name, -sequence.start, -sequence.increment);
      case 1, 2 -> {
        sequence.increment = dice.between(1, 2);
        options = bound(sequence, sequence.start);
      }
      default -> sequence.feedsColumns = true;
    }
    if (both.define(
        "create sequence "
            + dice.maybe(20, "if not exists ")
            + name
            + dice.maybe(20, " as bigint")
            + " start with "
            + sequence.start
            + " increment by "
            + sequence.increment
            + options
            + dice.maybe(15, " cache " + "1"))) {
      schema.sequences.add(sequence);
    }
  }

  /** Gives the model narrow bounds around a value, and returns the options that say so. */
  private String bound(Counter sequence, long value) {
    sequence.min = 1;
    sequence.max = Math.max(value, sequence.start) + dice.between(4, 9);
    sequence.cycles = dice.percent(50);
    return " minvalue 1 maxvalue " + sequence.max + (sequence.cycles ? " cycle" : " no cycle");
  }

  private static boolean isBounded(Counter sequence) {
    return sequence.max != Long.MAX_VALUE;
  }

  /** A value to continue from. Where the sequence fills columns, it must not have been given. */
  private long newPosition(Counter sequence) {
    if (sequence.feedsColumns) {
      return schema.newStart();
    }
    return isBounded(sequence)
        ? dice.between(1, 3)
        : Long.signum(sequence.increment) * (long) dice.between(1, 40);
  }

  private void restart(Counter sequence) {
    boolean toStart = !sequence.feedsColumns && dice.percent(30);
    long value = toStart ? sequence.start : newPosition(sequence);
    // Whether new bounds hold the current value depends on gaps, so they come with a restart.
    Counter bounds = new Counter("", sequence.start, 1);
    String options = isBounded(sequence) && dice.percent(50) ? bound(bounds, value) : "";
    if (both.define(
        "alter sequence "
            + sequence.name
            + (toStart ? " restart" : " restart with " + value)
            + options)) {
      sequence.restart(value);
      if (!options.isEmpty()) {
        sequence.max = bounds.max;
        sequence.cycles = bounds.cycles;
      }
    }
  }

  private void changeIncrement(Counter sequence) {
    long increment = Long.signum(sequence.increment) * (long) dice.between(1, 50);
    if (isBounded(sequence)) {
      restart(sequence);
    } else if (both.define(
        "alter sequence "
            + dice.maybe(20, "if exists ")
            + sequence.name
            + " increment by "
            + increment)) {
      sequence.changeIncrement(increment);
    }
  }

  private void setValue(Counter sequence) {
    long value = newPosition(sequence);
    String called = dice.oneOf("", ", true", ", false");
    if (both.run(
        Sql.change("select setval(" + nameAsText(sequence) + ", " + value + called + ")"))) {
      sequence.restart(called.contains("false") ? value : value + sequence.increment);
    }
  }

  private void rename(Counter sequence) {
    String name = schema.newName("s");
    String bare = Schema.withoutSchema(sequence.name);
    String target = dice.pick(schema.schemas);
    if (!dice.has(Dice.Feature.RENAMES)) {
      if (!isBounded(sequence)) {
        both.define(
            "alter sequence "
                + sequence.name
                + dice.oneOf(" no cycle", " no maxvalue", " cache 1"));
      }
    } else if (target != null && dice.percent(30)) {
      if (both.define("alter sequence " + sequence.name + " set schema " + target)) {
        sequence.name = target + "." + bare;
      }
    } else if (both.define("alter sequence " + sequence.name + " rename to " + name)) {
      sequence.name = sequence.name.substring(0, sequence.name.length() - bare.length()) + name;
    }
  }
}
