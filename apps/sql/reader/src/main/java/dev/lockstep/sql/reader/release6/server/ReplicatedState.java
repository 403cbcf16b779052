package dev.lockstep.sql.reader.release6.server;

import dev.lockstep.services.command.ByteReader;
import dev.lockstep.services.command.ByteWriter;
import dev.lockstep.services.command.RefusedException;
import dev.lockstep.sql.reader.release6.server.determinism.Plan;
import dev.lockstep.sql.reader.release6.server.engine.Dialect;
import dev.lockstep.sql.reader.release6.server.version1.Counters.Counter;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;

/** What all replicas know in common beside their databases. Service thread only. */
final class ReplicatedState {

  /** How often a client was believed that it suspects the master, and when last. */
  record Suspicions(int count, long lastMicros) {}

  private static final int TEXT_MAX = 1 << 21;

  /** All definitions together. */
  private static final long DEFINITION_CHARACTERS_MAX = 64L << 20;

  private static final long DEFINITION_OVERHEAD = 100;

  /** Clients of which suspicions are remembered. */
  static final int SUSPECTING_MAX = 1024;

  long version;
  long commands;
  long epoch;
  final Map<String, Counter> counters = new TreeMap<>();
  final Map<UUID, Suspicions> suspicions = new TreeMap<>();
  final AdvisoryLeases locks = new AdvisoryLeases();

  /** Null until the group follows version 2 of the SQL rules. */
  Version2State version2OrNull;

  /** The same for version 3. */
  Version3State version3OrNull;

  /** The same for version 4. */
  Version4State version4OrNull;

  /** The same for version 5. */
  Version5State version5OrNull;

  /** Definitions in their order, each with its schema. */
  private final List<Definition> definitions = new ArrayList<>();

  private long definitionCharacters;

  record Definition(String schema, String sql) {}

  /** The version of the SQL rules that the group follows. */
  int rulesVersion() {
    return version5OrNull != null
        ? 5
        : version4OrNull != null ? 4 : version3OrNull != null ? 3 : version2OrNull != null ? 2 : 1;
  }

  /** Whether one more definition can be remembered. */
  boolean hasRoomFor(String schema, String sql) {
    return definitionCharacters + schema.length() + sql.length() <= DEFINITION_CHARACTERS_MAX;
  }

  /** Remembers a definition, to make the tables anew. */
  void define(String schema, String sql) {
    definitions.add(new Definition(schema, sql));
    definitionCharacters += DEFINITION_OVERHEAD + schema.length() + sql.length();
  }

  /** Adds what the last definition has done to the schema. */
  void note(Footprint footprint) {
    version4OrNull.definitions.add(footprint);
    definitionCharacters += footprint.characters();
  }

  /** Forgets the definitions after so many, which a lease has made and rolled back. */
  void keepDefinitions(int count) {
    forget(definitions.size() - count, 0);
  }

  /** Forgets the definitions that any after so many have undone, together with those. */
  void forgetUndone(int count) {
    List<Footprint> footprints = version4OrNull.definitions;
    for (int later = definitions.size() - count - 1; later >= 0; later--) {
      forget(Footprint.undone(footprints.subList(0, footprints.size() - later)), later);
    }
  }

  /** Forgets so many definitions of version 4, before the given number of later ones. */
  private void forget(int count, int later) {
    for (Definition each : before(definitions, count, later)) {
      definitionCharacters -= DEFINITION_OVERHEAD + each.schema.length() + each.sql.length();
    }
    before(version4OrNull.definitions, count, later)
        .forEach(each -> definitionCharacters -= each.characters());
    Stream.of(
            definitions,
            version2OrNull.definitions,
            version3OrNull.definitions,
            version4OrNull.definitions)
        .forEach(list -> before(list, count, later).clear());
  }

  private static <T> List<T> before(List<T> list, int count, int later) {
    return list.subList(list.size() - later - count, list.size() - later);
  }

  /** See {@link Interruptions}; nothing before version 4. */
  void interrupt(TransactionKey key, Plan.Circumstances circumstances) {
    if (version4OrNull != null) {
      version4OrNull.interruptions.add(key, circumstances);
    }
  }

  /** Null unless a transaction has the lease. */
  Version4State.Grant grantOrNull() {
    return version4OrNull == null ? null : version4OrNull.grant;
  }

  byte[] encode() {
    ByteWriter out = new ByteWriter();
    out.i64(version).i64(commands).i64(epoch).i32(counters.size());
    counters.forEach((source, counter) ->
        out.text(source).i64(counter.base()).i64(counter.increment()).i64(counter.next()));
    out.i32(suspicions.size());
    suspicions.forEach((client, of) ->
        out.i64(client.getMostSignificantBits())
            .i64(client.getLeastSignificantBits())
            .i32(of.count)
            .i64(of.lastMicros));
    out.i32(definitions.size());
    definitions.forEach(definition -> out.text(definition.schema).text(definition.sql));
    locks.write(out);
    if (version2OrNull != null) {
      version2OrNull.write(out);
    }
    if (version3OrNull != null) {
      version3OrNull.write(out);
    }
    if (version4OrNull != null) {
      version4OrNull.write(out);
    }
    if (version5OrNull != null) {
      version5OrNull.write(out);
      locks.writeShared(out);
    }
    return out.toByteArray();
  }

  static ReplicatedState decode(Base.Head head, Dialect dialect) throws RefusedException {
    ByteReader in = new ByteReader(head.state());
    ReplicatedState state = new ReplicatedState();
    state.version = in.i64();
    state.commands = in.i64();
    state.epoch = in.i64();
    for (int i = in.count(28); i > 0; i--) {
      state.counters.put(in.string(TEXT_MAX), new Counter(in.i64(), in.i64(), in.i64()));
    }
    for (int i = in.count(28); i > 0; i--) {
      state.suspicions.put(new UUID(in.i64(), in.i64()), new Suspicions(in.i32(), in.i64()));
    }
    for (int i = in.count(8); i > 0; i--) {
      state.define(in.string(TEXT_MAX), in.string(TEXT_MAX));
    }
    state.locks.read(in);
    if (head.version() >= 2) {
      state.version2OrNull = new Version2State(dialect);
      state.version2OrNull.read(in);
    }
    if (head.version() >= 3) {
      state.version3OrNull = Version3State.read(in);
    }
    if (head.version() >= 4) {
      state.version4OrNull = Version4State.read(in);
      state.version4OrNull.definitions.forEach(
          each -> state.definitionCharacters += each.characters());
    }
    if (head.version() >= 5) {
      state.version5OrNull = Version5State.read(in);
      state.locks.readShared(in);
    }
    in.end();
    return state;
  }

  /** Null before version 3 of the SQL rules, which know only the founders. */
  Members membersOrNull() {
    return version3OrNull == null ? null : version3OrNull.members;
  }

  List<Definition> definitions() {
    return Collections.unmodifiableList(definitions);
  }
}
