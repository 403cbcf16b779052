package dev.lockstep.cli.fabric;

import dev.lockstep.fabric.consortium.Directory;
import dev.lockstep.fabric.folder.Operator;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The nodes, the pending approvals and the change in progress, for people and for scripts.
 *
 * @param obstacles for each channel that keeps a change of nodes from completing, the reason
 */
@NullMarked
record ConsortiumReport(Directory directory, Map<String, String> obstacles) {
  static ConsortiumReport of(Operator operator) throws IOException {
    Directory directory = operator.directory();
    return new ConsortiumReport(
        directory, directory.isChanging() ? operator.group().obstacles() : Map.of());
  }

  List<String> lines() {
    List<String> lines = new ArrayList<>();
    for (Directory.Node node : directory.nodes().values()) {
      String msp = node.record() == null ? "not registered yet" : node.record().mspId();
      lines.add("node %d (%s): %s".formatted(node.id(), msp, role(node)));
    }
    directory.removed().forEach(channel -> lines.add("channel " + channel + ": removed"));
    pending().forEach(each -> lines.add("pending: " + each));
    lines.addAll(waiting());
    return lines;
  }

  /** What the change of nodes in progress waits for. */
  List<String> waiting() {
    List<String> lines = new ArrayList<>();
    for (Directory.Node node : directory.nodes().values()) {
      if (node.role() == Directory.Role.JOINING) {
        lines.add(
            "The change waits for node "
                + node.id()
                + " to start and catch up. Every channel must have its organisation first.");
      }
    }
    obstacles.forEach((channel, reason) ->
        lines.add("The change waits for an update of channel " + channel + ": " + reason + "."));
    return lines;
  }

  void addTo(Map<String, Object> json) {
    List<Map<String, @Nullable Object>> nodes = new ArrayList<>();
    for (Directory.Node node : directory.nodes().values()) {
      Map<String, @Nullable Object> row = new LinkedHashMap<>();
      row.put("id", node.id());
      row.put("mspId", node.record() == null ? null : node.record().mspId());
      row.put("role", role(node));
      nodes.add(row);
    }
    json.put("nodes", nodes);
    json.put("removedChannels", directory.removed());
    json.put("pending", pending());
    json.put("obstacles", obstacles);
  }

  private List<String> pending() {
    return directory.pending().stream().map(directory::describe).distinct().toList();
  }

  private static String role(Directory.Node node) {
    return node.role().name().toLowerCase(Locale.ROOT);
  }
}
