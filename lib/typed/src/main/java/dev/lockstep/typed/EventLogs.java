package dev.lockstep.typed;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.lockstep.api.ClientIdentity;
import dev.lockstep.api.ExecutionRule;
import dev.lockstep.api.MessageContext;
import dev.lockstep.api.Need;
import java.io.ByteArrayOutputStream;
import java.lang.reflect.Field;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The event logs of one service, as its clients see them.
 *
 * <pre>
 * command   ":events " or ":timed-events ", and a {@link Query} as JSON
 * reply     "ok ", and a line for each event: its position, a space and its JSON. The second command
 *           puts the time or "-", and a space, before the JSON. If a filter has passed over the last
 *           events, "more " or "end " and the last one's position follow
 * command   ":event ", and {@link One} as JSON
 * reply     "ok ", and a {@link Timed} as JSON
 * </pre>
 */
@NullMarked
final class EventLogs {
  /** In place of a method's name, which cannot start with a colon. */
  static final String READ = ":events";

  static final String READ_TIMED = ":timed-events";
  static final String MORE = "more ";
  static final String END = "end ";
  static final String NO_TIME = "-";
  static final List<String> COMMANDS = List.of(READ, READ_TIMED, TypedCalls.EVENT);
  static final Codec ONE = Codecs.of(One.class, "");
  static final Codec QUERY = Codecs.of(Query.class, "");

  /** A page ends with the event that takes it beyond this. */
  private static final int PAGE_BYTES = 256 << 10;

  /** A page also ends once a filter has passed over this much, with 128 bytes for each event. */
  private static final int HIDDEN_BYTES = 1 << 20;

  private static final int BYTES_PER_EVENT = 128;

  record One(String log, long position) {}

  record Query(String log, long after, int limit) {}

  private record Declared(
      EventLog<?> log, Predicate<ClientIdentity> mayRead, Predicate<byte[]> maySee) {}

  private final TypedService service;
  private final Scope scope;
  private final SortedMap<String, Declared> declared = new TreeMap<>();

  EventLogs(TypedService service, Scope scope) {
    this.service = service;
    this.scope = scope;
  }

  void add(
      String name, EventLog<?> log, Predicate<ClientIdentity> mayRead, Predicate<byte[]> maySee) {
    declared.put(name, new Declared(log, mayRead, maySee));
  }

  static boolean isCommand(String name, MessageContext context) {
    return ExecutionRule.EVENT_TIMES.holdsIn(context) ? COMMANDS.contains(name) : name.equals(READ);
  }

  /** The {@link Since} of the service's field that holds the log. */
  @SuppressWarnings("ReferenceEquality") // two logs are never equal
  private int since(Declared each) {
    for (Class<?> type = service.getClass(); type != null; type = type.getSuperclass()) {
      for (Field field : type.getDeclaredFields()) {
        try {
          if (field.getType() == EventLog.class
              && field.isAnnotationPresent(Since.class)
              && field.trySetAccessible()
              && field.get(service) == each.log) {
            return Codecs.since(field);
          }
        } catch (IllegalAccessException e) {
          throw new IllegalStateException(e);
        }
      }
    }
    return 1;
  }

  int newestVersion() {
    return declared.values().stream().mapToInt(this::since).max().orElse(1);
  }

  boolean hasAny(int version) {
    return declared.values().stream().anyMatch(each -> since(each) <= version);
  }

  /** Those of one version, by name. */
  List<ServiceDescription.Log> describe(int version) {
    return declared.values().stream()
        .filter(each -> since(each) <= version)
        .map(each -> each.log.description(version))
        .toList();
  }

  /** Null if no log has this name. */
  byte @Nullable [] reread(String name, byte[] json, int version) {
    Declared found = declared.get(name);
    return found == null ? null : found.log.reread(json, version);
  }

  /** What a command whose query starts at the offset needs. */
  static Need need(String name, byte[] command, int from) {
    try {
      return TypedMethod.need(Need.READ, query(name, command, from).log);
    } catch (RefusedException malformed) {
      return Need.all(Need.READ);
    }
  }

  /** Answers a command whose query starts at the offset, or throws {@link RefusedException}. */
  byte[] read(String name, byte[] command, int from) {
    Query query = query(name, command, from);
    String named = "the event log '" + Mismatch.shown(query.log) + "'";
    Declared found = declared.get(query.log);
    if (found == null || since(found) > scope.version()) {
      throw new RefusedException(
          "not-found", "version " + scope.version() + " of the service lacks " + named);
    }
    TypedService.require(
        found.mayRead.test(new ClientIdentity(scope.caller())),
        "forbidden",
        "this client may not read " + named);
    if (name.equals(TypedCalls.EVENT)) {
      return one(found, query.after + 1, named);
    }
    OptionalLong commonEnd = found.log.commonEnd(query.after);
    if (commonEnd.isPresent()) {
      throw new RefusedException(
          EventReader.DISCARDED,
          "a restore has discarded position "
              + query.after
              + " of "
              + named
              + "; the common history ends at position "
              + commonEnd.getAsLong());
    }
    long removed = found.log.removed();
    long last = found.log.last();
    TypedService.require(
        query.after == EventReader.OLDEST || query.after >= removed,
        EventReader.TRIMMED,
        named + " no longer has the events before position " + found.log.first());
    TypedService.require(
        query.after <= last, EventReader.AHEAD, named + " ends at position " + last);
    return page(found, Math.max(query.after, removed), query.limit, name.equals(READ_TIMED));
  }

  private static Query query(String name, byte[] command, int from) {
    try {
      if (name.equals(TypedCalls.EVENT)) {
        One one = (One) CanonicalJson.read(command, from, ONE, 1);
        return new Query(one.log, Math.max(0, one.position) - 1, 1);
      }
      Query query = (Query) CanonicalJson.read(command, from, QUERY, 1);
      if (query.after < EventReader.OLDEST) {
        throw new Mismatch("must be a position").in("after");
      } else if (query.limit < 1 || query.limit > EventReader.MAX_PAGE) {
        throw new Mismatch("must be from 1 to " + EventReader.MAX_PAGE).in("limit");
      }
      return query;
    } catch (Mismatch e) {
      throw new RefusedException(RefusedException.INVALID_ARGUMENT, e.sentence("the query"));
    }
  }

  private static byte[] one(Declared found, long position, String named) {
    List<byte[]> there = new ArrayList<>(1);
    found.log.scan(
        position - 1,
        (at, stored) -> at == position && found.maySee.test(stored) && !there.add(stored));
    TypedService.require(
        !there.isEmpty(), "not-found", named + " has no event " + position + " for this client");
    byte[] stored = there.get(0);
    String time = StoredEvent.time(stored).map(each -> "\"time\":\"" + each + "\",").orElse("");
    return (TypedCalls.OK + "{" + time + "\"value\":" + json(stored) + "}").getBytes(UTF_8);
  }

  private static String json(byte[] stored) {
    int start = StoredEvent.startOfJson(stored);
    return new String(stored, start, stored.length - start, UTF_8);
  }

  private static byte[] page(Declared found, long after, int limit, boolean withTimes) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    out.writeBytes(TypedCalls.OK.getBytes(UTF_8));
    int[] left = {limit};
    int[] hiddenBytes = {0};
    long[] passed = {0};
    found.log.scan(
        after,
        (position, stored) -> {
          if (!found.maySee.test(stored)) {
            passed[0] = position;
            hiddenBytes[0] += BYTES_PER_EVENT + stored.length;
            return hiddenBytes[0] < HIDDEN_BYTES;
          }
          passed[0] = 0;
          String time =
              withTimes
                  ? StoredEvent.time(stored).map(Instant::toString).orElse(NO_TIME) + " "
                  : "";
          int start = StoredEvent.startOfJson(stored);
          out.writeBytes((position + " " + time).getBytes(UTF_8));
          out.write(stored, start, stored.length - start);
          out.write('\n');
          return --left[0] > 0 && out.size() < PAGE_BYTES;
        });
    if (passed[0] > 0) {
      out.writeBytes(
          ((passed[0] < found.log.last() ? MORE : END) + passed[0] + "\n").getBytes(UTF_8));
    }
    return out.toByteArray();
  }
}
