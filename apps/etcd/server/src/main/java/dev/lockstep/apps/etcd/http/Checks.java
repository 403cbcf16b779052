package dev.lockstep.apps.etcd.http;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/** The checks that a request to {@code /livez} or {@code /readyz} asks for, under etcd's names. */
@NullMarked
final class Checks {
  /** The only one that can fail: a gateway has no data of its own, and is no learner. */
  private static final String QUORUM = "linearizable_read";

  private static final Map<String, List<String>> BY_PATH =
      withSinglePaths(
          Map.of(
              "/livez",
              List.of("serializable_read"),
              "/readyz",
              List.of("data_corruption", "serializable_read", QUORUM, "non_learner")));

  private final List<String> names;
  private final boolean isVerbose;

  /** Takes a path that it {@link #serves}, and the parameters of the query. */
  Checks(String path, List<String> query) {
    names =
        BY_PATH.getOrDefault(path, List.of()).stream()
            .filter(name -> !query.contains("exclude=" + name))
            .toList();
    isVerbose = query.stream().anyMatch(each -> each.matches("verbose(=.*)?"));
  }

  private static Map<String, List<String>> withSinglePaths(Map<String, List<String>> roots) {
    Map<String, List<String>> all = new HashMap<>(roots);
    roots.forEach(
        (root, names) -> names.forEach(name -> all.put(root + "/" + name, List.of(name))));
    return Map.copyOf(all);
  }

  static boolean serves(String path) {
    return BY_PATH.containsKey(path);
  }

  boolean asksTheGroup() {
    return names.contains(QUORUM);
  }

  /** The body of the answer, given the group's trouble or an empty text. */
  String report(String trouble) {
    StringBuilder text = new StringBuilder();
    if (isVerbose || !trouble.isEmpty()) {
      for (String name : names) {
        text.append(
            name.equals(QUORUM) && !trouble.isEmpty()
                ? "[-]" + name + " failed: " + trouble + "\n"
                : "[+]" + name + " ok\n");
      }
    }
    return trouble.isEmpty() ? text + "ok\n" : text.toString();
  }
}
