package dev.lockstep.cli.backup;

import dev.lockstep.cli.Text;
import dev.lockstep.protocol.message.Bundle;
import dev.lockstep.protocol.message.Request;
import dev.lockstep.protocol.record.Record;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Shows the commands of a decision. Clients chose their bytes, so they are cut and escaped. */
@NullMarked
final class CommandLines {
  private static final int SHOWN_BYTES = 1024;

  private CommandLines() {}

  static List<String> of(Record.Decided decided) {
    List<String> lines = new ArrayList<>();
    int position = 0;
    for (Request request : decided.bodies()) {
      if (request.kind().isCall()) {
        for (byte[] command : Bundle.commands(request)) {
          lines.add(
              "  position %d, client %s, %d bytes: %s%s"
                  .formatted(
                      position++,
                      request.client(),
                      command.length,
                      Text.printable(
                          Text.of(Arrays.copyOf(command, Math.min(command.length, SHOWN_BYTES)))),
                      command.length > SHOWN_BYTES ? "..." : ""));
        }
      } else {
        position++;
      }
    }
    return lines;
  }
}
