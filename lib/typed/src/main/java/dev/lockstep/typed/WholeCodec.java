package dev.lockstep.typed;

import java.util.List;
import org.jspecify.annotations.NullMarked;

/** An {@code int} or a {@code long}. They are so common that they make no string on their way. */
@NullMarked
enum WholeCodec implements WordCodec {
  INT("int", Integer.SIZE),
  LONG("long", Long.SIZE);

  private final String shape;
  private final int bits;

  WholeCodec(String shape, int bits) {
    this.shape = shape;
    this.bits = bits;
  }

  @Override
  public String print(Object value, int version) {
    return Long.toString(((Number) value).longValue());
  }

  @Override
  public void write(Object value, StringBuilder out, int version) {
    out.append(((Number) value).longValue());
  }

  /** Takes only what {@link #print} gives, so neither "+7" nor "07". */
  @Override
  public Object parse(String text, int version) {
    try {
      long number = Long.parseLong(text);
      if (!Long.toString(number).equals(text)) {
        throw mismatch();
      }
      return boxed(number);
    } catch (NumberFormatException e) {
      throw mismatch();
    }
  }

  @Override
  public Object read(JsonReader in, int version) {
    if (in.kind() != JsonReader.Kind.NUMBER) {
      throw mismatch();
    }
    try {
      return boxed(in.wholeNumber());
    } catch (ArithmeticException e) {
      throw mismatch();
    }
  }

  private Object boxed(long number) {
    if (this == LONG) {
      return number;
    } else if (number != (int) number) {
      throw mismatch();
    }
    return (int) number;
  }

  private Mismatch mismatch() {
    return new Mismatch("must be a whole number of " + bits + " bits");
  }

  @Override
  public int compare(Object first, Object second, int version) {
    return ScalarCodec.NATURAL.compare(first, second);
  }

  @Override
  public void describe(String path, int version, List<String> lines) {
    lines.add(path + ": " + shape);
  }

  @Override
  public String schema(int version) {
    return ScalarCodec.type("integer", "int" + bits);
  }

  @Override
  public Object absent() {
    return boxed(0);
  }
}
