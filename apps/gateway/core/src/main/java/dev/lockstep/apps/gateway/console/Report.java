package dev.lockstep.apps.gateway.console;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.NullMarked;

/**
 * What one replica says, cut to fixed lengths. None of it is checked.
 *
 * @param status its {@code /status}
 * @param metrics its {@code /metrics}, by name with labels; none if it answered on its client port
 * @param nanos when it arrived
 */
@NullMarked
record Report(JsonNode status, Map<String, Double> metrics, long nanos) {
  private static final int TEXT_MAX = 400;
  private static final int LIST_MAX = 64;
  private static final Pattern EVENT =
      Pattern.compile(
          "lockstep_protocol_events_total\\{(?=.*event=\"(\\w+)\")(?=.*peer=\"(\\w+)\").*");

  /** Keeps the plain metrics, and protocol events as {@code event/peer}. */
  static Map<String, Double> parseMetrics(String text) {
    Map<String, Double> metrics = new HashMap<>();
    text.lines()
        .filter(line -> line.startsWith("lockstep_") && line.length() < TEXT_MAX)
        .forEach(line -> {
          int space = line.lastIndexOf(' ');
          String value = line.substring(space + 1);
          if (space > 0 && value.matches("[0-9]{1,19}(\\.[0-9]+)?(E[0-9]{1,2})?")) {
            Matcher event = EVENT.matcher(line);
            metrics.put(
                event.matches() ? event.group(1) + "/" + event.group(2) : line.split("[{ ]", 2)[0],
                Double.parseDouble(value));
          }
        });
    return metrics;
  }

  /** Empty if it is missing. */
  String text(String key) {
    return cut(status.path(key));
  }

  /** -1 if it is missing or negative. */
  long number(String key) {
    return Math.max(-1, status.path(key).asLong(-1));
  }

  double metric(String name) {
    return metrics.getOrDefault(name, 0.0);
  }

  List<Integer> ids(String key) {
    return items(key).map(JsonNode::asInt).toList();
  }

  Stream<JsonNode> items(String key) {
    return StreamSupport.stream(status.path(key).spliterator(), false).limit(LIST_MAX);
  }

  /** Each with the keys code, severity, message and remedy. */
  List<Report> conditions() {
    return items("conditions").map(each -> new Report(each, Map.of(), nanos)).toList();
  }

  boolean has(String code) {
    return conditions().stream().anyMatch(each -> each.text("code").equals(code));
  }

  boolean isRunning() {
    return text("state").equals("running");
  }

  private static String cut(JsonNode value) {
    String text = value.isNull() ? "" : value.asText();
    return text.length() > TEXT_MAX ? text.substring(0, TEXT_MAX) + "..." : text;
  }
}
