package dev.lockstep.typed;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.lockstep.api.ClientIdentity;
import dev.lockstep.api.Need;
import java.io.ByteArrayOutputStream;
import java.lang.reflect.Field;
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
 * command   ":events ", and a {@link Query} as JSON
 * reply     "ok ", and for each event its position, a space, its JSON and a line feed
 * </pre>
 */
@NullMarked
final class EventLogs {
  /** In place of a method's name, which cannot start with a colon. */
  static final String READ = ":events";

  static final Codec QUERY = Codecs.of(Query.class, "");

  /** A page ends with the event that takes it beyond this. */
  private static final int PAGE_BYTES = 256 << 10;

  record Query(String log, long after, int limit) {}

  private record Declared(EventLog<?> log, Predicate<ClientIdentity> mayRead) {}

  private final TypedService service;
  private final Scope scope;
  private final SortedMap<String, Declared> declared = new TreeMap<>();

  EventLogs(TypedService service, Scope scope) {
    this.service = service;
    this.scope = scope;
  }

  void add(String name, EventLog<?> log, Predicate<ClientIdentity> mayRead) {
    declared.put(name, new Declared(log, mayRead));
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
  static Need need(byte[] command, int from) {
    try {
      return TypedMethod.need(Need.READ, query(command, from).log);
    } catch (RefusedException malformed) {
      return Need.all(Need.READ);
    }
  }

  /** Answers a command whose query starts at the offset, or throws {@link RefusedException}. */
  byte[] read(byte[] command, int from) {
    Query query = query(command, from);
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
    return page(found.log, Math.max(query.after, removed), query.limit);
  }

  private static Query query(byte[] command, int from) {
    try {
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

  private static byte[] page(EventLog<?> log, long after, int limit) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    out.writeBytes(TypedCalls.OK.getBytes(UTF_8));
    int[] left = {limit};
    log.scan(
        after,
        (position, json) -> {
          out.writeBytes((position + " ").getBytes(UTF_8));
          out.writeBytes(json);
          out.write('\n');
          return --left[0] > 0 && out.size() < PAGE_BYTES;
        });
    return out.toByteArray();
  }
}
