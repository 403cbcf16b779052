package dev.lockstep.apps.ledger;

import dev.lockstep.api.Executable;
import dev.lockstep.api.MessageContext;
import dev.lockstep.config.Trust;
import dev.lockstep.crypto.VerificationException;
import dev.lockstep.protocol.view.View;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.LongConsumer;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.NullMarked;

/** Executes all commands of a mirror again, and compares the results with the ledger. */
@NullMarked
public final class Audit {
  private final InnerService service;
  private final LongConsumer beforeInstance;
  private final List<Entry> group = new ArrayList<>();
  private final List<byte[]> commands = new ArrayList<>();

  /** The index of the group's first entry. */
  private long done;

  private Audit(Executable service, LongConsumer beforeInstance) {
    this.beforeInstance = beforeInstance;
    this.service = new InnerService(service);
  }

  /**
   * Audits a mirror that has its commands.
   *
   * @param service in its first state, without a ledger around it
   * @param progress is told how many entries are checked
   * @return the head up to which every result was reproduced
   * @throws VerificationException for a wrong checkpoint, and at the first result that differs
   * @throws java.io.UncheckedIOException for a missing or damaged file
   */
  public static TreeHead run(Path mirror, Trust trust, Executable service, LongConsumer progress)
      throws IOException {
    return run(mirror, trust, service, (view, instance) -> {}, progress);
  }

  /** The same for a service with managers' commands; {@code guard} is told each instance's view. */
  public static TreeHead run(
      Path mirror,
      Trust trust,
      Executable service,
      ObjLongConsumer<View> guard,
      LongConsumer progress)
      throws IOException {
    Trust views;
    try (MirrorFolder folder = new MirrorFolder(mirror, false)) {
      views = folder.withViews(trust);
    }
    Audit audit = new Audit(service, instance -> guard.accept(views.viewAt(instance), instance));
    TreeHead head = MirrorReader.read(mirror, trust, audit::add, progress);
    audit.executeGroup();
    return head;
  }

  private void add(Entry entry, byte[] command) {
    if (entry.kind() == Entry.Kind.APPEND) {
      executeGroup();
      done++;
      return;
    }
    if (!group.isEmpty()
        && !InnerService.areAdjacent(group.get(group.size() - 1).context(), entry.context())) {
      executeGroup();
    }
    if (group.isEmpty()) {
      beforeInstance.accept(entry.context().instance());
    }
    group.add(entry);
    commands.add(command);
  }

  private void executeGroup() {
    List<MessageContext> contexts = group.stream().map(Entry::context).toList();
    List<byte[]> results = service.execute(commands, contexts, context -> (client, push) -> {});
    for (int i = 0; i < group.size(); i++, done++) {
      if (!Arrays.equals(Merkle.sha256(results.get(i)), group.get(i).resultHash().array())) {
        throw new VerificationException(
            ("entry %d of %s has another result than the service gives now: this is another service"
                    + " or version, it is not deterministic, or the group lied")
                .formatted(done, group.get(i).time()));
      }
    }
    group.clear();
    commands.clear();
  }
}
