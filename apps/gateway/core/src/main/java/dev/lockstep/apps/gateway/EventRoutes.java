package dev.lockstep.apps.gateway;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.lockstep.client.ServiceProxy;
import dev.lockstep.http.EventFeed;
import dev.lockstep.http.Problem;
import dev.lockstep.http.Request;
import dev.lockstep.http.Response;
import dev.lockstep.http.Route;
import dev.lockstep.typed.Event;
import dev.lockstep.typed.EventReader;
import dev.lockstep.typed.ServiceDescription;
import dev.lockstep.typed.Timed;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/** Serves the event logs of a typed service, as pages and as server-sent events. */
@NullMarked
final class EventRoutes {
  private static final String PATH = "/v1/events/";
  private static final String LAST_ID = "Last-Event-ID";
  private static final String TIMES = "times";
  private static final String AFTER =
      "The position of the last event that the caller has, or 0. Without it, the oldest event that is kept comes first.";
  private static final long DEFAULT_LIMIT = 100;
  private static final String PAGE_SCHEMA =
      """
      {"type": "object", "title": "%s", "required": ["events"], "properties": {"events": {
        "type": "array", "items": {
          "type": "object", "title": "%s", "required": ["position", "value"],
          "properties": {"position": {"type": "integer", "format": "int64"},
            "time": {"type": "string", "format": "date-time"}, "value": %s}}}}}
      """;

  private final ServiceProxy proxy;
  private final Shared<Optional<ServiceDescription>> description;

  EventRoutes(ServiceProxy proxy, Shared<Optional<ServiceDescription>> description) {
    this.proxy = proxy;
    this.description = description;
  }

  /** The two routes that stand for those of all logs. */
  List<Route> all() {
    return List.of(family(pages("{log}"), this::pages), family(stream("{log}"), this::stream));
  }

  private Route family(Route.Builder any, Function<ServiceDescription.Log, Route> member) {
    return any.path("log", "Its name.")
        .family(
            new DescribedRoutes(
                proxy,
                description,
                "log",
                service ->
                    service.logs().stream()
                        .collect(Collectors.toMap(ServiceDescription.Log::name, member)),
                (found, name) ->
                    Problem.notExecuted(
                        404, "not-found", "The service has no event log '" + name + "'.")));
  }

  private static Route.Builder pages(String log) {
    return Route.get(
            PATH + log,
            log.startsWith("{") ? "readEvents" : "events_" + log,
            "A page of an event log. Only an empty one says that there are no more events.")
        .query("after", long.class, AFTER)
        .query("limit", int.class, "The most events, up to 1000; 100 by default.")
        .query(TIMES, boolean.class, "true adds each event's time.");
  }

  private static Route.Builder stream(String log) {
    return Route.get(
            PATH + log + "/stream",
            log.startsWith("{") ? "followEvents" : "follow_" + log,
            "An event log as server-sent events, with positions as ids. The event 'problem' ends it.")
        .query("after", long.class, AFTER)
        .query(TIMES, boolean.class, "true makes each event an object with 'time' and 'value'.")
        .header(LAST_ID, "The same as 'after', which it overrides.")
        .returnsText("text/event-stream");
  }

  private Route pages(ServiceDescription.Log log) {
    return pages(log.name())
        .returnsJson(
            PAGE_SCHEMA.formatted(
                TypedRoutes.title(log.name(), "Page"),
                TypedRoutes.title(log.name(), "Entry"),
                log.event()))
        .async(request -> {
          long limit = request.queryNumber("limit", 1, EventReader.MAX_PAGE).orElse(DEFAULT_LIMIT);
          return reader(log, request)
              .page(after(request), (int) limit)
              .thenApply(EventRoutes::page);
        });
  }

  private EventReader<?> reader(ServiceDescription.Log log, Request request) {
    EventReader<String> plain = EventReader.ofJson(log, request.calls(proxy));
    return switch (request.query(TIMES).orElse("false")) {
      case "false" -> plain;
      case "true" -> plain.withTimes();
      default -> throw Problem.badRequest("The parameter " + TIMES + " is true or false.");
    };
  }

  /** An event's JSON, which may have a time, as the fields of an object. */
  private static String fields(Object event) {
    return event instanceof Timed<?> timed
        ? timed.time().map(time -> "\"time\":\"" + time + "\",").orElse("") + fields(timed.value())
        : "\"value\":" + event;
  }

  private static Response page(List<? extends Event<?>> events) {
    return TypedRoutes.response(
        events.stream()
            .map(each -> "{\"position\":" + each.position() + "," + fields(each.value()) + "}")
            .collect(Collectors.joining(",", "{\"events\":[", "]}"))
            .getBytes(UTF_8));
  }

  /** The first event is read before the response begins, so that a refusal has its status. */
  private Route stream(ServiceDescription.Log log) {
    return stream(log.name())
        .async(request -> {
          long given = after(request);
          long after =
              request
                  .header(LAST_ID)
                  .filter(id -> !id.isEmpty())
                  .map(EventRoutes::position)
                  .orElse(given);
          return feed(reader(log, request), after);
        });
  }

  private static <E> CompletableFuture<Response> feed(EventReader<E> reader, long after) {
    return reader
        .page(after, 1)
        .thenApply(first -> Response.feed(new Feed<>(reader, after, first)));
  }

  private static long after(Request request) {
    return request.queryNumber("after", 0, Long.MAX_VALUE).orElse(EventReader.OLDEST);
  }

  private static long position(String id) {
    if (!id.matches("[0-9]{1,18}")) {
      throw Problem.badRequest("'" + LAST_ID + "' must be a whole number from 0.");
    }
    return Long.parseLong(id);
  }

  /** One caller's place in a log. Its calls come one after the other. */
  private static final class Feed<E> implements EventFeed {
    private final EventReader<E> reader;
    private volatile long position;
    private volatile List<Event<E>> unsent;

    Feed(EventReader<E> reader, long position, List<Event<E>> first) {
      this.reader = reader;
      this.position = position;
      unsent = first;
    }

    @Override
    public CompletableFuture<List<Item>> next() {
      return (unsent.isEmpty() ? reader.poll(position) : completedFuture(unsent))
          .thenApply(events -> {
            unsent = List.of();
            position = events.isEmpty() ? position : events.get(events.size() - 1).position();
            return events.stream()
                .map(each ->
                    new Item(
                        each.position(),
                        each.value() instanceof String json
                            ? json
                            : "{" + fields(each.value()) + "}"))
                .toList();
          });
    }
  }
}
