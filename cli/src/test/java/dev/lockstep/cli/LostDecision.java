package dev.lockstep.cli;

import dev.lockstep.cli.fixtures.TestGroup;
import dev.lockstep.config.ClusterDirectory;
import dev.lockstep.protocol.record.Record;
import dev.lockstep.storage.LogReader;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;

/** Leaves a log as a power failure does just after a reply: with the votes, and nothing after. */
final class LostDecision {
  private LostDecision() {}

  /** Cuts a stopped replica's log before the decision of its last call that is at least so long. */
  static void ofLastCall(TestGroup group, int replica, int bytes) throws IOException {
    Path data = group.path("g/replica-" + replica + "/data");
    LogReader log =
        new LogReader(data, ClusterDirectory.open(group.path("g")).view().codecLimits());
    List<LogReader.Entry> calls = new ArrayList<>();
    log.read(
        new LogReader.Visitor() {
          @Override
          public void onEntry(LogReader.Entry entry) {
            if (entry.record() instanceof Record.Decided decided
                && decided.bodies().stream()
                    .anyMatch(body -> body.kind().isCall() && body.operation().length() >= bytes)) {
              calls.add(entry);
            }
          }

          @Override
          public void onProblem(String problem) {
            throw new AssertionError(problem);
          }
        });
    LogReader.Entry last = calls.get(calls.size() - 1);
    try (FileChannel segment = FileChannel.open(log.segments().get(0), StandardOpenOption.WRITE)) {
      segment.truncate(last.offset());
    }
    Files.deleteIfExists(data.resolve("log.summary"));
    long instance = ((Record.Decided) last.record()).batch().instance();
    try (DirectoryStream<Path> checkpoints = Files.newDirectoryStream(data, "*ckpt")) {
      for (Path checkpoint : checkpoints) {
        if (Long.parseLong(checkpoint.getFileName().toString().replaceAll("\\D", "")) >= instance) {
          Files.delete(checkpoint);
        }
      }
    }
  }
}
