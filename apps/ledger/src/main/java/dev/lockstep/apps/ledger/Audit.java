package dev.lockstep.apps.ledger;

import dev.lockstep.api.Executable;
import dev.lockstep.api.MessageContext;
import dev.lockstep.config.Trust;
import dev.lockstep.crypto.SignedNote;
import dev.lockstep.crypto.VerificationException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.LongConsumer;
import org.jspecify.annotations.NullMarked;

/** Executes all commands of a mirror again, and compares the results with the ledger. */
@NullMarked
public final class Audit {
  private final InnerService service;
  private final List<Entry> group = new ArrayList<>();
  private final List<byte[]> commands = new ArrayList<>();

  /** The index of the group's first entry. */
  private long done;

  private Audit(Executable service) {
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
    try (MirrorFolder folder = new MirrorFolder(mirror, false)) {
      SignedNote note = folder.checkpoint();
      if (note == null) {
        throw new IOException(mirror + " is not a mirror: it has no checkpoint");
      }
      TreeHead head = TreeHead.verify(note, trust);
      Sources sources = new Sources(folder);
      Tree tree = sources.tree(head);
      Audit audit = new Audit(service);
      for (long index = 0; index * Tile.WIDTH < head.size(); index++) {
        Sources.runs(tree.tile(0, index)).forEach(run -> audit.add(run, sources.commands(run)));
        progress.accept(audit.done);
      }
      audit.executeGroup();
      return head;
    }
  }

  private void add(List<Entry> run, byte[] concatenated) {
    ByteBuffer in = ByteBuffer.wrap(concatenated);
    for (Entry entry : run) {
      if (entry.kind() == Entry.Kind.APPEND) {
        executeGroup();
        done++;
        continue;
      }
      if (!group.isEmpty()
          && !InnerService.areAdjacent(group.get(group.size() - 1).context(), entry.context())) {
        executeGroup();
      }
      byte[] command = new byte[entry.commandLength()];
      in.get(command);
      group.add(entry);
      commands.add(command);
    }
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
