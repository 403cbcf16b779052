package dev.lockstep.typed;

import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.time.DateTimeException;
import java.util.Comparator;
import org.jspecify.annotations.NullMarked;

/** The codec of a type with {@link AsString}. Its shape is that of any string. */
@NullMarked
final class AsStringCodec {
  private final Method parse;

  private AsStringCodec(Method parse) {
    this.parse = parse;
  }

  static WordCodec of(Class<?> type) {
    AsStringCodec mapping = new AsStringCodec(parseMethod(type));
    return ScalarCodec.text(
        "string",
        "",
        "a string in quotes",
        mapping::parse,
        mapping::print,
        Comparator.comparing(value -> type.cast(value).toString()));
  }

  private static Method parseMethod(Class<?> type) {
    String start = type.getSimpleName() + " has @AsString, so it ";
    if (type.isEnum() || type.isInterface()) {
      throw new IllegalArgumentException(start + "must be a class or a record");
    }
    String needs =
        start
            + "needs toString(), equals(Object) and 'static "
            + type.getSimpleName()
            + " parse(String)'";
    try {
      Method parse = type.getDeclaredMethod("parse", String.class);
      if (!Modifier.isStatic(parse.getModifiers())
          || parse.getReturnType() != type
          || type.getMethod("toString").getDeclaringClass() == Object.class
          || type.getMethod("equals", Object.class).getDeclaringClass() == Object.class) {
        throw new IllegalArgumentException(needs);
      }
      parse.setAccessible(true);
      return parse;
    } catch (NoSuchMethodException e) {
      throw new IllegalArgumentException(needs, e);
    }
  }

  private Object parse(String text) {
    Object value;
    try {
      value = Reflection.invoke(parse, null, CanonicalJson.wellFormed(text));
    } catch (IllegalArgumentException | DateTimeException e) {
      value = null;
    }
    if (value == null) {
      throw new Mismatch("is not acceptable");
    }
    return value;
  }

  /** A text that does not lead back to its value would be stored, and lost. */
  private String print(Object value) {
    String text = value.toString();
    boolean leadsBack;
    try {
      leadsBack = value.equals(parse(text));
    } catch (Mismatch | RefusedException e) {
      leadsBack = false;
    }
    if (!leadsBack) {
      throw new Mismatch("has a toString() that its parse(String) does not reverse");
    }
    return text;
  }
}
