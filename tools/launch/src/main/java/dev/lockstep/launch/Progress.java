package dev.lockstep.launch;

import com.fasterxml.jackson.databind.JsonNode;
import dev.lockstep.network.wire.ProgressQuery;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * How far a process is with one step of its start.
 *
 * @param step the same in all reports of that step
 * @param total may grow, as while a replica follows a busy group
 * @param text for the operator
 */
@NullMarked
public record Progress(String step, long done, long total, String text) {
  private static final Pattern LOG_LINE =
      Pattern.compile(" INFO +\\S+: (.{0,200}?\\b(\\d{1,18}) of (\\d{1,18})\\b.{0,200})");
  private static final Pattern NUMBER = Pattern.compile("-?\\b\\d+\\b");

  /** The state transfer or the catching up that a replica's {@code /status} shows. */
  public static List<Progress> inStatus(@Nullable JsonNode status) {
    if (status == null) {
      return List.of();
    }
    JsonNode transfer = status.path("transfer");
    return of(
        new ProgressQuery(
            status.path("lastDelivered").asLong(),
            status.path("lag").asLong(),
            transfer.path("phase").asText("none"),
            transfer.path("piecesDone").asInt(),
            transfer.path("pieces").asInt()));
  }

  static List<Progress> of(ProgressQuery replica) {
    List<Progress> all = new ArrayList<>();
    if (replica.lag() > 0) {
      all.add(
          new Progress(
              "catch-up",
              replica.delivered(),
              replica.delivered() + replica.lag(),
              "at instance %d, behind by %d".formatted(replica.delivered(), replica.lag())));
    }
    if (!replica.phase().equals("none")) {
      String step = "state transfer (" + ProcessLog.printable(replica.phase()) + ")";
      all.add(
          new Progress(
              step,
              replica.piecesDone(),
              replica.pieces(),
              "%s, %d of %d pieces".formatted(step, replica.piecesDone(), replica.pieces())));
    }
    return all;
  }

  /**
   * A replica has no admin endpoint until it has loaded its state. So any long step, also one of an
   * application, reports by logging "N of M" at INFO.
   */
  static Optional<Progress> inLogLine(String line) {
    Matcher found = LOG_LINE.matcher(line);
    if (!found.find()) {
      return Optional.empty();
    }
    String text = ProcessLog.printable(found.group(1)).replaceFirst("^replica \\d+[^:]*: ", "");
    return Optional.of(
        new Progress(
            NUMBER.matcher(text).replaceAll(""),
            Long.parseLong(found.group(2)),
            Long.parseLong(found.group(3)),
            text));
  }
}
