package dev.lockstep.replica.log;

import dev.lockstep.config.ClusterConfig;
import dev.lockstep.config.KnownViews;
import dev.lockstep.config.ViewProofs;
import dev.lockstep.protocol.ledger.ProvenViews;
import dev.lockstep.protocol.record.Record;
import dev.lockstep.protocol.view.CertifiedView;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Executor;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes each certified view to the file {@code views}. A restore reads the members, managers and
 * revocations there, so they must not depend on a client having run on this machine.
 */
@NullMarked
public final class ViewsKeeper {
  private static final Logger LOG = LoggerFactory.getLogger(ViewsKeeper.class);

  private final int self;
  private final KnownViews file;
  private final Executor worker;

  /** Belongs to the worker. */
  private final ProvenViews proven;

  /** The worker runs one task at a time. */
  public ViewsKeeper(int self, ClusterConfig cluster, KnownViews file, Executor worker) {
    this.self = self;
    this.file = file;
    this.worker = worker;
    proven = ViewProofs.of(cluster);
  }

  /** Takes records of the log. A view with too few signatures comes again with enough. */
  public void take(List<Record> records) {
    List<CertifiedView> views =
        records.stream()
            .filter(Record.Certified.class::isInstance)
            .map(each -> ((Record.Certified) each).view())
            .toList();
    if (!views.isEmpty()) {
      worker.execute(() -> write(views));
    }
  }

  private void write(List<CertifiedView> views) {
    try {
      file.update(proven.extend(views).chain());
    } catch (IOException e) {
      LOG.warn(
          "replica {}: the file 'views' is not updated, and a restore here would miss changes of the group: {}",
          self,
          e.toString());
    }
  }
}
