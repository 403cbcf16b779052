package dev.lockstep.storage;

import dev.lockstep.protocol.bytes.CodecLimits;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.ledger.ProvenViews;
import dev.lockstep.protocol.record.Record;
import dev.lockstep.protocol.view.Domains;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * Compares a data directory with the instance after which its group was restored. A member that has
 * less and votes would order the restored instances again, with other commands.
 */
@NullMarked
public final class RestoredLog {
  private RestoredLog() {}

  /**
   * Refuses the folder of a member of the last restore that lacks the restored state and claims
   * intact votes. Replicas that joined later, or that have lost their votes, fetch the state from
   * the others and pass. Changes nothing. Call it after {@link RestoreRequest#carryOut}, and before
   * the log is opened.
   *
   * @param configuration the digest that log headers name
   * @param views all that the replica knows; is extended by those in the log
   */
  public static void requireWhole(Path data, int replica, Digest configuration, ProvenViews views)
      throws IOException {
    List<Domains.Restored> restores = views.domains().restored();
    LogHeader header = LogHeader.read(Disk.SYSTEM, data);
    if (restores.isEmpty()
        || header == null
        || header.lostAt() > 0
        || (header.state() != LogHeader.State.CREATED
            && !header.configuration().equals(configuration))
        || hasBegun(data, views)) {
      return;
    }
    Domains.Restored last = restores.get(restores.size() - 1);
    views.extend(new LogReader(data, views.first().codecLimits()).certifiedViews());
    if ((last.view() == null ? views.at(last.after() + 1) : last.view()).contains(replica)) {
      throw new LogException(
          ("the group was restored after instance %d, and %s ends before that: its restore was"
                  + " interrupted or left out; restore the backup here too, with --set-aside, or"
                  + " empty this folder if the restored group already runs")
              .formatted(last.after(), data));
    }
  }

  /** Whether the replica may have voted since the last restore. */
  static boolean isOfGeneration(Path data, Digest configuration, ProvenViews views)
      throws IOException {
    LogHeader header = LogHeader.read(Disk.SYSTEM, data);
    return header != null && header.configuration().equals(configuration) && hasBegun(data, views);
  }

  /** Whether it has the restored state, or recovers as any replica does that lost data. */
  private static boolean hasBegun(Path data, ProvenViews views) throws IOException {
    long after =
        views.domains().restored().stream().mapToLong(Domains.Restored::after).max().orElse(0);
    CodecLimits limits = views.first().codecLimits();
    if (LogSummary.read(Disk.SYSTEM, data, limits).decided() >= after
        || new CheckpointStore(Disk.SYSTEM, data, views.domains().founding())
            .instances().stream().anyMatch(instance -> instance >= after)) {
      return true;
    }
    Scan scan = new Scan(after);
    new LogReader(data, limits).read(scan);
    return scan.hasBegun;
  }

  private static final class Scan implements LogReader.Visitor {
    private final long after;
    private boolean hasBegun;

    Scan(long after) {
      this.after = after;
    }

    @Override
    public void onEntry(LogReader.Entry entry) {
      hasBegun |=
          entry.record() instanceof Record.Muted
              || (entry.record() instanceof Record.Decided decided
                  && decided.batch().instance() >= after);
    }

    @Override
    public void onProblem(String problem) {
      hasBegun = true; // opening the log repairs it from the others, or gives up its votes
    }

    @Override
    public void onTorn(String problem) {
      // What a killed copy leaves. It hides nothing.
    }
  }
}
