package dev.lockstep.cli.health;

import com.fasterxml.jackson.databind.JsonNode;
import dev.lockstep.config.ClusterDirectory;
import dev.lockstep.config.StopCheck;
import dev.lockstep.launch.GroupSession;
import dev.lockstep.protocol.view.View;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Reads from a replica's status whether the group can go on without it. */
@NullMarked
public final class Redundancy {
  private Redundancy() {}

  /** Reads the answer of a replica to {@code /status}. */
  public static StopCheck of(JsonNode status, ClusterDirectory directory) {
    int replica = status.path("replica").asInt();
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
    return new StopCheck(replica, view, ids(status.path("working")));
  }

  public static List<Integer> ids(JsonNode array) {
    List<Integer> ids = new ArrayList<>();
    array.forEach(id -> ids.add(id.asInt()));
    return ids;
  }
}
