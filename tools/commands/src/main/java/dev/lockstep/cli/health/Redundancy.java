package dev.lockstep.cli.health;

import com.fasterxml.jackson.databind.JsonNode;
import dev.lockstep.cli.CommandFailure;
import dev.lockstep.config.ClusterDirectory;
import dev.lockstep.config.StopCheck;
import dev.lockstep.launch.GroupSession;
import dev.lockstep.protocol.view.CertifiedView;
import dev.lockstep.protocol.view.View;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Reads from a replica's status whether the group can go on without it. */
@NullMarked
public final class Redundancy {
  private Redundancy() {}

  /** Reads the answer of a replica to {@code /status}. */
  public static StopCheck of(JsonNode status, ClusterDirectory directory) {
    int replica = status.path("replica").asInt();
    if (!status.has("available")) {
      // An older release reports only its connections and the number of its view.
      return new StopCheck(replica, known(status, directory), ids(status.path("connected")));
    }
    List<View.Member> members = new ArrayList<>();
    for (JsonNode member : status.path("members")) {
      members.add(new View.Member(member.path("replica").asInt(), member.path("weight").asInt()));
    }
    View first = directory.cluster().view();
    View view =
        new View(
            status.path("view").asInt(),
            first.firstInstance(),
            first.mode(),
            first.window(),
            members,
            status.path("faults").asInt(),
            GroupSession.ids(members),
            first.regencyBase(),
            first.limits());
    return new StopCheck(
        replica, view, ids(status.path(status.has("working") ? "working" : "available")));
  }

  private static View known(JsonNode status, ClusterDirectory directory) {
    int id = status.path("view").asInt();
    return Stream.concat(
            Stream.of(directory.cluster().view()),
            directory.views().chain().stream().map(CertifiedView::view))
        .filter(view -> view.id() == id)
        .findFirst()
        .orElseThrow(
            () ->
                new CommandFailure(
                    "the group is in view %d, which %s does not know; copy the file 'views' from the folder in which the group was changed"
                        .formatted(id, directory.path())));
  }

  public static List<Integer> ids(JsonNode array) {
    List<Integer> ids = new ArrayList<>();
    array.forEach(id -> ids.add(id.asInt()));
    return ids;
  }
}
