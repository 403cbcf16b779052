package dev.lockstep.typed;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Arrays;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Reads JSON from bytes in place, and throws {@link Mismatch} at a fault. What it accepts decides
 * replies, so it must never change.
 */
@NullMarked
final class JsonReader {
  /** What a value is, by its first character. */
  enum Kind {
    OBJECT,
    ARRAY,
    STRING,
    NUMBER,
    BOOLEAN,
    NULL
  }

  private static final int END = -1;

  private final byte[] bytes;
  private int at;
  private @Nullable Supplier<String> author;

  /** Checks that all bytes from the offset on are UTF-8, and skips a byte order mark. */
  JsonReader(byte[] bytes, int from) {
    this.bytes = bytes;
    at = from;
    int all = 0;
    for (int i = from; i < bytes.length; i++) {
      all |= bytes[i];
    }
    if (all < 0) {
      String text = new String(bytes, from, bytes.length - from, UTF_8);
      if (text.indexOf(0xfffd) >= 0
          && !Arrays.equals(text.getBytes(UTF_8), Arrays.copyOfRange(bytes, from, bytes.length))) {
        throw new Mismatch("is not UTF-8");
      }
      at += text.charAt(0) == 0xfeff ? 3 : 0;
    }
  }

  /** Makes it refuse the sealed values of any other organisation. */
  void expectAuthor(@Nullable Supplier<String> organisation) {
    author = organisation;
  }

  void requireAuthor(String organisation) {
    if (author != null && !author.get().equals(organisation)) {
      throw new Mismatch("was sealed by another organisation than the caller's");
    }
  }

  /** Passes the next value, and returns its bytes. */
  byte[] raw() {
    int start = at;
    skip();
    return Arrays.copyOfRange(bytes, start, at);
  }

  int position() {
    return at;
  }

  /** Returns to an earlier {@link #position}. */
  void rewind(int position) {
    at = position;
  }

  private int current() {
    return at < bytes.length ? bytes[at] & 0xff : END;
  }

  private int afterSpace() {
    int next = current();
    while (next == ' ' || next == '\n' || next == '\r' || next == '\t') {
      at++;
      next = current();
    }
    return next;
  }

  boolean isAtEnd() {
    return afterSpace() == END;
  }

  void requireEnd() {
    require(isAtEnd());
  }

  /** The kind of the next value. No text at all counts as null. */
  Kind kind() {
    return switch (afterSpace()) {
      case '{' -> Kind.OBJECT;
      case '[' -> Kind.ARRAY;
      case '"' -> Kind.STRING;
      case 't', 'f' -> Kind.BOOLEAN;
      case 'n', END -> Kind.NULL;
      default -> Kind.NUMBER;
    };
  }

  /** Passes the next value if it is null. */
  boolean takeNull() {
    return kind() == Kind.NULL && (isAtEnd() || !scalar().isEmpty());
  }

  /** Enters an object, and returns whether it has a field. */
  boolean firstField() {
    if (!take('{')) {
      throw new Mismatch("must be a JSON object");
    }
    return !take('}');
  }

  /** After a field's value: whether another field follows. If not, the object is left. */
  boolean nextField() {
    return continues('}');
  }

  /** Enters an array, and returns whether it has an element. */
  boolean firstElement() {
    if (!take('[')) {
      throw new Mismatch("must be a JSON array");
    }
    return !take(']');
  }

  /** After an element: whether another one follows. If not, the array is left. */
  boolean nextElement() {
    return continues(']');
  }

  private boolean continues(char closing) {
    if (take(',')) {
      return true;
    }
    require(take(closing));
    return false;
  }

  private boolean take(char sign) {
    afterSpace();
    return takeHere(sign);
  }

  private boolean takeHere(char sign) {
    boolean isNext = current() == sign;
    at += isNext ? 1 : 0;
    return isNext;
  }

  /** Reads a field's name and its colon. */
  String name() {
    require(afterSpace() == '"');
    String name = string();
    require(CanonicalJson.isWellFormed(name) && take(':'));
    return name;
  }

  /** Passes these bytes, if exactly they come next. */
  boolean takeExactly(byte[] expected) {
    if (bytes.length - at < expected.length) {
      return false;
    }
    for (int i = 0; i < expected.length; i++) {
      if (bytes[at + i] != expected[i]) {
        return false;
      }
    }
    at += expected.length;
    return true;
  }

  /** Reads the content of a string, or the text of any other value that holds no values. */
  String scalar() {
    return switch (afterSpace()) {
      case '"' -> string();
      case 't' -> word("true");
      case 'f' -> word("false");
      case 'n' -> word("null");
      default -> number();
    };
  }

  private String word(String word) {
    for (int i = 0; i < word.length(); i++) {
      require(takeHere(word.charAt(i)));
    }
    return word;
  }

  private String number() {
    int start = at;
    passNumber();
    return new String(bytes, start, at - start, ISO_8859_1);
  }

  /** Throws {@link ArithmeticException} for a fraction, an exponent or more than 64 bits. */
  long wholeNumber() {
    boolean isNegative = afterSpace() == '-';
    int start = isNegative ? at + 1 : at;
    passNumber();
    long negated = 0;
    for (int i = start; i < at; i++) {
      if (bytes[i] < '0' || bytes[i] > '9') {
        throw new ArithmeticException();
      }
      negated = Math.subtractExact(Math.multiplyExact(negated, 10), bytes[i] - '0');
    }
    return isNegative ? negated : Math.negateExact(negated);
  }

  private void passNumber() {
    takeHere('-');
    if (!takeHere('0')) {
      digits();
    }
    if (takeHere('.')) {
      digits();
    }
    if (takeHere('e') || takeHere('E')) {
      if (!takeHere('+')) {
        takeHere('-');
      }
      digits();
    }
  }

  private void digits() {
    int start = at;
    while (current() >= '0' && current() <= '9') {
      at++;
    }
    require(at > start);
  }

  private String string() {
    int start = ++at;
    boolean hasEscape = false;
    for (int next = current(); next != '"'; next = current()) {
      require(next >= ' ');
      hasEscape |= next == '\\';
      at += next == '\\' ? 2 : 1;
    }
    String text = new String(bytes, start, at++ - start, UTF_8);
    return hasEscape ? unescaped(text) : text;
  }

  private static String unescaped(String text) {
    StringBuilder out = new StringBuilder(text.length());
    int next = 0;
    while (next < text.length()) {
      char each = text.charAt(next++);
      if (each != '\\') {
        out.append(each);
      } else if (text.charAt(next) == 'u') {
        out.append(codeUnit(text, next + 1));
        next += 5;
      } else {
        int which = "\"\\/bfnrt".indexOf(text.charAt(next++));
        require(which >= 0);
        out.append("\"\\/\b\f\n\r\t".charAt(which));
      }
    }
    return out.toString();
  }

  /** Only the low byte of each digit counts. Logs may hold commands that were accepted so. */
  private static char codeUnit(String text, int from) {
    require(from + 4 <= text.length());
    int unit = 0;
    for (int i = from; i < from + 4; i++) {
      int digit = Character.digit(text.charAt(i) & 0xff, 16);
      require(digit >= 0);
      unit = unit * 16 + digit;
    }
    return (char) unit;
  }

  /** Checks and passes the next value. */
  void skip() {
    skip(1);
  }

  private void skip(int level) {
    Kind kind = kind();
    if (kind != Kind.OBJECT && kind != Kind.ARRAY) {
      scalar();
    } else if (level > CanonicalJson.MAX_DEPTH) {
      throw new Mismatch("has more than " + CanonicalJson.MAX_DEPTH + " levels");
    } else if (kind == Kind.OBJECT) {
      for (boolean more = firstField(); more; more = nextField()) {
        name();
        skip(level + 1);
      }
    } else {
      for (boolean more = firstElement(); more; more = nextElement()) {
        skip(level + 1);
      }
    }
  }

  private static void require(boolean isValid) {
    if (!isValid) {
      throw new Mismatch("is not valid JSON");
    }
  }
}
