package dev.lockstep.cli.backup;

import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.record.Record;
import dev.lockstep.storage.LogReader;
import java.io.IOException;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/** Finds backups of one generation that hold different decisions, as after more than f faults. */
@NullMarked
final class Forks {
  private Forks() {}

  /** Throws if the two differ at an instance that both have. */
  static void requireNone(Backup one, Backup other) throws IOException {
    Map<Long, Digest> ours = decisions(one);
    for (Map.Entry<Long, Digest> theirs : decisions(other).entrySet()) {
      if (!ours.getOrDefault(theirs.getKey(), theirs.getValue()).equals(theirs.getValue())) {
        throw new IOException(
            "%s and %s hold different decisions at instance %d, so each may have acknowledged writes that the other lacks. Restore one alone, and keep both"
                .formatted(one.path(), other.path(), theirs.getKey()));
      }
    }
  }

  private static Map<Long, Digest> decisions(Backup backup) throws IOException {
    Map<Long, Digest> digests = new TreeMap<>();
    backup
        .log()
        .read(
            new LogReader.Visitor() {
              @Override
              public void onEntry(LogReader.Entry entry) {
                if (entry.record() instanceof Record.Decided decided) {
                  digests.put(decided.batch().instance(), decided.batch().digest());
                }
              }

              @Override
              public void onProblem(String problem) throws IOException {
                throw new IOException(backup.path() + ": " + problem);
              }
            });
    return digests;
  }
}
