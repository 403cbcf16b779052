package dev.lockstep.protocol.view;

import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/** The names of organisations, roles and rights. */
@NullMarked
public final class Names {
  /** The longest name. */
  public static final int BYTES = 40;

  /** The most roles or rights in one list. */
  public static final int MOST = 16;

  /** In a list of roles or rights, it stands for all of them. */
  public static final String ALL = "*";

  static final String CHARACTER = "[A-Za-z0-9._-]";

  private static final Pattern NAME = Pattern.compile(CHARACTER + "{1," + BYTES + "}");

  private Names() {}

  /** Returns the name, or throws {@link IllegalArgumentException} with the rule for names. */
  public static String checked(String name, String what) {
    if (!NAME.matcher(name).matches()) {
      throw new IllegalArgumentException(
          "'"
              + name.replaceAll("[^ -~]", "?")
              + "' is not a valid name for "
              + what
              + "; use 1 to 40 letters, digits, '.', '-' and '_'");
    }
    return name;
  }

  /** The same for a list, which it returns sorted and without repetitions. */
  public static List<String> checked(List<String> names, String what) {
    List<String> sorted = names.stream().distinct().sorted().toList();
    if (sorted.size() > MOST) {
      throw new IllegalArgumentException("a list has at most " + MOST + " roles or rights");
    }
    sorted.forEach(each -> checked(each, what));
    return sorted;
  }

  /** The same for a list that may have {@link #ALL}. */
  static List<String> checkedOrAll(List<String> names, String what) {
    return names.contains(ALL) ? List.of(ALL) : checked(names, what);
  }
}
