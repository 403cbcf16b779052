package dev.lockstep.apps.ledger;

import dev.lockstep.api.ExecutionRule;
import dev.lockstep.api.MessageContext;
import dev.lockstep.protocol.bytes.Bytes;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Entries on their way into the journal, with their commands. */
@NullMarked
final class NewEntries {
  private static final byte[] EMPTY = {};

  /** An entry that lacks only its result. */
  record Begun(
      Entry.Kind kind, MessageContext context, long offset, byte[] archived, byte[] hash) {}

  private final Journal journal;
  private final List<byte[]> entries = new ArrayList<>();
  private final List<byte[]> commands = new ArrayList<>();
  private int commandBytes;

  NewEntries(Journal journal) {
    this.journal = journal;
  }

  /** The bytes that an entry counts against the quota, without its command. */
  static int bytesOf(MessageContext context) {
    return Entry.BYTES + headerBytes(context);
  }

  private static int headerBytes(MessageContext context) {
    return ExecutionRule.BLINDED_ENTRIES.holdsIn(context) ? Opening.BYTES : 0;
  }

  /** The index of the next entry that ends. */
  long nextIndex() {
    return journal.size() + entries.size();
  }

  /** Of the whole ledger, with the entries that have begun. */
  long usedBytes() {
    return journal.usedBytes() + (long) commands.size() * Entry.BYTES + commandBytes;
  }

  /** Copies the command, because the service may change its array. */
  Begun begin(Entry.Kind kind, MessageContext context, byte[] command, byte[] hash) {
    int header = headerBytes(context);
    byte[] archived = new byte[header + command.length];
    System.arraycopy(command, 0, archived, header, command.length);
    Begun begun = new Begun(kind, context, journal.commandBytes() + commandBytes, archived, hash);
    commands.add(archived);
    commandBytes += archived.length;
    return begun;
  }

  /** Entries must end in the order in which they began. */
  void end(Begun begun, byte[] result) {
    int header = headerBytes(begun.context);
    Entry entry =
        new Entry(
            begun.kind,
            begun.context,
            begun.offset + header,
            begun.archived.length - header,
            new Bytes(begun.hash),
            new Bytes(Merkle.sha256(result)));
    if (header > 0) {
      System.arraycopy(Opening.header(entry), 0, begun.archived, 0, header);
      entry = Opening.ofHeader(entry, begun.archived, 0).blind(entry);
    }
    entries.add(entry.encode());
  }

  /** Adds an entry whose result is empty. */
  void add(Entry.Kind kind, MessageContext context, byte[] command) {
    end(begin(kind, context, command, Merkle.sha256(command)), EMPTY);
  }

  void appendToJournal(long instance) {
    ByteBuffer all = ByteBuffer.allocate(commandBytes);
    commands.forEach(all::put);
    journal.append(instance, entries, all.array());
  }
}
