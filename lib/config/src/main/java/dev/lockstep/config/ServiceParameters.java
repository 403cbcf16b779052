package dev.lockstep.config;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.bytes.Encoder;
import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/** The parameters of a service in {@code cluster.yaml}: their rules, their text and their bytes. */
@NullMarked
final class ServiceParameters {
  private static final String KEY = "parameters";
  private static final Pattern NAME = Pattern.compile("[A-Za-z0-9._-]{1,64}");
  private static final int MAX_TOTAL_BYTES = 64 << 10;

  private ServiceParameters() {}

  /** Returns an unmodifiable copy in the natural order of the names. */
  static SortedMap<String, String> checked(Map<String, String> parameters, boolean legacyRules) {
    Rule.require(
        parameters.isEmpty() || !legacyRules,
        "parameters cannot be added to a cluster that release 0.1 made");
    long bytes = 0;
    for (Map.Entry<String, String> each : parameters.entrySet()) {
      String name = each.getKey();
      Rule.require(
          NAME.matcher(name).matches(),
          "the name of a parameter is '"
              + name
              + "' but must be 1 to 64 letters, digits, dots, dashes, underscores");
      Rule.require(
          UTF_8.newEncoder().canEncode(each.getValue()),
          "the value of parameter " + name + " is not valid Unicode");
      bytes += name.length() + each.getValue().getBytes(UTF_8).length;
    }
    Rule.require(
        bytes <= MAX_TOTAL_BYTES,
        "parameters have " + bytes + " bytes but may have at most " + MAX_TOTAL_BYTES);
    ReservedParameters.check(parameters);
    SortedMap<String, String> sorted = new TreeMap<>();
    sorted.putAll(parameters);
    return Collections.unmodifiableSortedMap(sorted);
  }

  /** Values must be YAML strings, so that 010 or 1.10 cannot turn into another text. */
  static SortedMap<String, String> read(Section top) throws ConfigException {
    SortedMap<String, String> parameters = new TreeMap<>();
    if (top.has(KEY)) {
      Section section = top.section(KEY);
      for (String name : section.keys()) {
        parameters.put(name, section.string(name));
      }
    }
    return parameters;
  }

  /** Empty if there are none. */
  static String write(SortedMap<String, String> parameters) {
    if (parameters.isEmpty()) {
      return "";
    }
    StringBuilder out =
        new StringBuilder(
            "\n# For the service and for Lockstep; never change them.\n" + KEY + ":\n");
    parameters.forEach(
        (name, value) -> out.append("  " + quoted(name) + ": " + quoted(value) + "\n"));
    return out.toString();
  }

  private static String quoted(String text) {
    StringBuilder out = new StringBuilder();
    Yaml.quoted(text)
        .codePoints()
        .forEach(each -> {
          if ((each >= ' ' && each <= '~') || Character.isLetterOrDigit(each)) {
            out.appendCodePoint(each);
          } else {
            out.append((each > 0xffff ? "\\U%08x" : "\\u%04x").formatted(each));
          }
        });
    return out.toString();
  }

  /** Adds nothing if there are none, so that clusters without parameters keep their digest. */
  static void encode(SortedMap<String, String> parameters, Encoder out) {
    if (!parameters.isEmpty()) {
      out.label("PARAMETERS").i32(parameters.size());
      parameters.forEach((name, value) -> out.label(name).bytes(new Bytes(value.getBytes(UTF_8))));
    }
  }
}
