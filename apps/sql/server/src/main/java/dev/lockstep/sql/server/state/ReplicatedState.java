package dev.lockstep.sql.server.state;

import dev.lockstep.api.Snapshot;
import dev.lockstep.services.command.ByteReader;
import dev.lockstep.services.command.ByteWriter;
import dev.lockstep.services.command.RefusedException;
import dev.lockstep.sql.message.Isolation;
import dev.lockstep.sql.message.ResultHash;
import dev.lockstep.sql.message.SqlReply;
import dev.lockstep.sql.server.engine.DatabaseLocale;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.IntStream;

/** What all replicas know in common beside their databases. Service thread only. */
public final class ReplicatedState {

  /** How often a client was believed that it suspects the master, and when last. */
  record Suspicions(int count, long lastMicros) {}

  /** The first four bytes of a snapshot. Lower ones belong to an {@code EarlierDatabase}. */
  public static final int FORMAT = 7;

  private static final int BYTES_MAX = 1 << 30;

  /** The system property with which an operator accepts another locale than the group's. */
  private static final String ACCEPTED_LOCALE = "lockstep.sql.accept-locale";

  /** All definitions together. */
  private static final long DEFINITION_CHARACTERS_MAX = 64L << 20;

  private static final long DEFINITION_OVERHEAD = 100;

  /** Clients of which suspicions are remembered. */
  static final int SUSPECTING_MAX = 1024;

  /** Counts the commits, and the commands that have ended the lease of a sequence. */
  public long version;

  public long commands;

  /** Stands for the verdicts on all commits that have reached the engines. */
  public long lineage;

  /** What {@code StoreQuota} keeps; empty until the managers set a quota. */
  public byte[] quota = new byte[0];

  /** The digest of the databases' locale; empty until a client has recorded it. */
  public byte[] locale = new byte[0];

  /** See {@link SqlReply.PropertiesAre#SESSION_ISOLATION}. */
  public Isolation sessionIsolation = Isolation.READ_COMMITTED;

  public Isolation frontIsolation = Isolation.READ_COMMITTED;

  public Members members;

  long epoch;
  final Map<UUID, Suspicions> suspicions = new TreeMap<>();

  /**
   * Replicas that clients have complained of, the latest last. They are the last to join a
   * committee.
   */
  final List<Integer> benched = new ArrayList<>();

  /** How often a replica was benched. */
  long benchings;

  /** How many notifications were committed. */
  public long notified;

  public final Sequences sequences = new Sequences();
  public final AdvisoryLeases locks = new AdvisoryLeases();
  final CommitHistory history = new CommitHistory();
  public final StoredRows rows = new StoredRows();
  public final CommitParts parts = new CommitParts();

  private final List<Definition> definitions = new ArrayList<>();

  /** One for each definition. */
  private final List<Footprint> footprints = new ArrayList<>();

  private long definitionCharacters;

  public ReplicatedState(Members members) {
    this.members = members;
  }

  /** Throws {@link UnreproducibleException} if statements could give other results under it. */
  public void requireLocale(DatabaseLocale own) {
    String accepting = own.digest().substring(0, 12);
    if (locale.length > 0
        && !Arrays.equals(locale, own.bytes())
        && !accepting.equals(System.getProperty(ACCEPTED_LOCALE))) {
      throw new UnreproducibleException(
          "this database's locale "
              + own.name()
              + " sorts text or changes its case differently from the group's. Use the same locale and version of the C library as the group."
              + " If all replicas have moved to this one, start them with -D"
              + ACCEPTED_LOCALE
              + "="
              + accepting);
    }
  }

  /** Whether one more definition can be remembered. */
  boolean hasRoomFor(String schema, String sql) {
    return definitionCharacters + schema.length() + sql.length() <= DEFINITION_CHARACTERS_MAX;
  }

  /** Remembers a definition, to make the tables anew. */
  public void define(Definition definition, Footprint footprint) {
    definitions.add(definition);
    footprints.add(footprint);
    definitionCharacters += characters(definitions.size() - 1);
  }

  private long characters(int index) {
    Definition definition = definitions.get(index);
    return DEFINITION_OVERHEAD
        + definition.schema().length()
        + definition.sql().length()
        + footprints.get(index).characters();
  }

  /** Forgets the definitions after so many, whose transaction has failed. */
  public void keepDefinitions(int count) {
    forget(count, definitions.size());
  }

  /** Forgets the definitions that any after so many have undone, together with those. */
  public void forgetUndone(int count) {
    for (int later = definitions.size() - count - 1; later >= 0; later--) {
      int end = footprints.size() - later;
      forget(end - Footprint.undone(footprints.subList(0, end)), end);
    }
  }

  private void forget(int from, int to) {
    definitionCharacters -= IntStream.range(from, to).mapToLong(this::characters).sum();
    definitions.subList(from, to).clear();
    footprints.subList(from, to).clear();
  }

  public List<Definition> definitions() {
    return Collections.unmodifiableList(definitions);
  }

  /** The definitions after so many, and the sequences: all that a script changes beside rows. */
  public byte[] encodeSince(int count) {
    ByteWriter out = new ByteWriter();
    writeSince(count, out);
    return out.toByteArray();
  }

  private void writeSince(int count, ByteWriter out) {
    out.i32(definitions.size() - count);
    for (int i = count; i < definitions.size(); i++) {
      definitions.get(i).write(out);
      footprints.get(i).write(out);
    }
    sequences.write(out);
  }

  /** Takes up what {@link #encodeSince} gave. */
  public void add(ByteReader in) throws RefusedException {
    for (int i = in.count(2 * Long.BYTES); i > 0; i--) {
      define(Definition.read(in), Footprint.read(in));
    }
    Sequences read = new Sequences();
    read.read(in);
    sequences.returnTo(read);
  }

  /** Writes it as it is now. The store has the rows. */
  public Snapshot snapshot() {
    List<byte[]> pieces = encode();
    return to -> {
      DataOutputStream out = new DataOutputStream(to);
      out.writeInt(FORMAT);
      out.writeInt(CommitParts.lengthOf(pieces));
      for (byte[] piece : pieces) {
        out.write(piece);
      }
    };
  }

  /** Reads what a {@link #snapshot} wrote. */
  public static ReplicatedState read(DataInputStream in) throws IOException, RefusedException {
    int format = in.readInt();
    if (format != FORMAT) {
      throw new IOException(
          "the state has the format " + format + ", but this release reads formats 1 to " + FORMAT);
    }
    int length = in.readInt();
    if (length < 0 || length > BYTES_MAX) {
      throw new IOException("the state is impossibly long");
    }
    return decode(in.readNBytes(length));
  }

  /** In pieces that follow each other. */
  List<byte[]> encode() {
    ByteWriter out = new ByteWriter();
    members.write(out);
    out.i64(version)
        .i64(commands)
        .i64(lineage)
        .bytes(quota)
        .bytes(locale)
        .u8(sessionIsolation.ordinal())
        .u8(frontIsolation.ordinal());
    out.i64(epoch).i32(suspicions.size());
    suspicions.forEach((client, of) ->
        out.i64(client.getMostSignificantBits())
            .i64(client.getLeastSignificantBits())
            .i32(of.count)
            .i64(of.lastMicros));
    out.i32(benched.size());
    benched.forEach(out::i32);
    out.i64(benchings).i64(notified);
    writeSince(0, out);
    rows.encode(out);
    locks.write(out);
    locks.writeShared(out);
    history.write(out);
    List<byte[]> pieces = parts.encode();
    pieces.addFirst(out.toByteArray());
    return pieces;
  }

  static ReplicatedState decode(byte[] encoded) throws RefusedException {
    ByteReader in = new ByteReader(encoded);
    ReplicatedState state = new ReplicatedState(Members.read(in));
    state.version = in.i64();
    state.commands = in.i64();
    state.lineage = in.i64();
    state.quota = in.bytes(2 * Long.BYTES);

    state.locale = in.bytes(ResultHash.BYTES);
    state.sessionIsolation = in.constant(Isolation.values());
    state.frontIsolation = in.constant(Isolation.values());
    state.epoch = in.i64();
    for (int i = in.count(28); i > 0; i--) {
      state.suspicions.put(new UUID(in.i64(), in.i64()), new Suspicions(in.i32(), in.i64()));
    }
    for (int i = in.count(Integer.BYTES); i > 0; i--) {
      state.benched.add(in.i32());
    }
    state.benchings = in.i64();
    state.notified = in.i64();
    state.add(in);
    state.rows.decode(in);
    state.locks.read(in);
    state.locks.readShared(in);
    state.history.read(in);
    state.parts.read(in);

    in.end();
    return state;
  }
}
