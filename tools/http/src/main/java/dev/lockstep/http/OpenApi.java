package dev.lockstep.http;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Describes routes in OpenAPI 3.0. */
@NullMarked
public final class OpenApi {
  private final ObjectNode root = JsonNodeFactory.instance.objectNode();
  private final Map<String, Class<?>> named = new HashMap<>();

  /** Each sets a schema that came as text. They run last, so that records keep their names. */
  private final List<Runnable> given = new ArrayList<>();

  private OpenApi() {}

  /** The routes, and one more that describes them at {@code /openapi.json}. */
  public static List<Route> described(String title, String version, List<Route> routes) {
    List<Route> all = new ArrayList<>(routes);
    all.add(
        Route.get("/openapi.json", "getDescription", "This description.")
            .returns(Object.class)
            .open()
            .async(request ->
                members(all).thenApply(known -> Response.json(describe(title, version, known)))));
    describe(title, version, all); // refuses a type without a schema now
    return all;
  }

  private static CompletableFuture<List<Route>> members(List<Route> routes) {
    CompletableFuture<List<Route>> known = completedFuture(List.of());
    for (Route route : routes) {
      Route.Family family = route.spec.family;
      known =
          known.thenCombine(
              family == null ? completedFuture(List.of(route)) : family.all(),
              (first, more) -> Stream.concat(first.stream(), more.stream()).toList());
    }
    return known;
  }

  private static ObjectNode describe(String title, String version, List<Route> all) {
    OpenApi api = new OpenApi();
    api.root.put("openapi", "3.0.3").putObject("info").put("title", title).put("version", version);
    api.root.putArray("security").addObject().putArray("token");
    all.forEach(route -> api.add(route.spec));
    api.given.forEach(Runnable::run);
    api.root
        .withObject("/components/securitySchemes/token")
        .put("type", "http")
        .put("scheme", "bearer");
    return api.root;
  }

  private void add(Route.Builder route) {
    ObjectNode operation =
        root.withObjectProperty("paths")
            .withObjectProperty(route.path)
            .putObject(route.method.toLowerCase(Locale.ROOT));
    operation.put("operationId", route.name).put("summary", route.summary);
    if (route.isOpen) {
      operation.putArray("security");
    }
    List<Route.Parameter> parameters = new ArrayList<>(route.parameters);
    if (!route.isReadOnly) {
      parameters.add(
          new Route.Parameter(
              IdempotencyKeys.HEADER,
              "header",
              String.class,
              "A repetition with the same key gets the first call's result."));
    }
    for (Route.Parameter each : parameters) {
      operation
          .withArrayProperty("parameters")
          .addObject()
          .put("name", each.name())
          .put("in", each.place())
          .put("required", each.place().equals("path"))
          .put("description", each.description())
          .set("schema", schema(each.type()));
    }
    if (route.body != null) {
      content(operation.putObject("requestBody").put("required", true), route.body);
    }
    ObjectNode responses = operation.putObject("responses");
    ObjectNode success =
        responses.putObject(route.reply == null ? "204" : "200").put("description", "Done.");
    if (route.reply != null) {
      content(success, route.reply);
    }
    route.replyHeaders.forEach((name, text) ->
        success
            .withObjectProperty("headers")
            .putObject(name)
            .put("description", text)
            .set("schema", schema(String.class)));
    if (route.method.equals("GET")
        && parameters.stream()
            .anyMatch(each -> each.name().equalsIgnoreCase(EntityTags.IF_NONE_MATCH))) {
      responses.putObject("304").put("description", "It still has one of the given ETags.");
    }
    for (String range : List.of("4XX", "5XX")) {
      content(
          responses.putObject(range).put("description", "A failure, with its outcome."),
          new Route.Content(Problem.MEDIA_TYPE, Problem.Body.class));
    }
  }

  private void content(ObjectNode holder, Route.Content content) {
    String schema = content.schema();
    if (schema != null) {
      ObjectNode media = holder.putObject("content").putObject(content.mediaType());
      given.add(() ->
          media.set(
              "schema", new NamedSchemas(root.withObject("/components/schemas")).hoist(schema)));
      return;
    }
    holder
        .putObject("content")
        .putObject(content.mediaType())
        .set(
            "schema",
            content.type() == byte[].class
                ? simple("string").put("format", "binary")
                : schema(content.type()));
  }

  private ObjectNode schema(Type type) {
    if (type instanceof ParameterizedType list && list.getRawType() == List.class) {
      return simple("array").set("items", schema(list.getActualTypeArguments()[0]));
    } else if (type instanceof Class<?> known && known.isRecord()) {
      return JsonNodeFactory.instance
          .objectNode()
          .put("$ref", "#/components/schemas/" + define(known));
    }
    return switch (type.getTypeName()) {
      case "java.lang.String" -> simple("string");
      case "byte[]" -> simple("string").put("format", "byte");
      case "int", "java.lang.Integer" -> simple("integer").put("format", "int32");
      case "long", "java.lang.Long" -> simple("integer").put("format", "int64");
      case "boolean", "java.lang.Boolean" -> simple("boolean");
      case "java.lang.Object" -> simple("object");
      default -> throw new IllegalArgumentException(type + " has no JSON schema");
    };
  }

  private String define(Class<?> type) {
    String name = type == Problem.Body.class ? "Problem" : type.getSimpleName();
    Class<?> before = named.put(name, type);
    if (before == null) {
      ObjectNode schema =
          root.withObject("/components/schemas").putObject(name).put("type", "object");
      for (RecordComponent component : type.getRecordComponents()) {
        ObjectNode property = schema(component.getGenericType());
        Field field = component.getAnnotation(Field.class);
        if (field != null && !property.has("$ref")) {
          property.put("description", field.value());
        }
        schema.withObjectProperty("properties").set(component.getName(), property);
        if (JsonBodies.isRequired(component)) {
          schema.withArrayProperty("required").add(component.getName());
        }
      }
    } else if (before != type) {
      throw new IllegalArgumentException(before + " and " + type + " have the same name");
    }
    return name;
  }

  private static ObjectNode simple(String type) {
    return JsonNodeFactory.instance.objectNode().put("type", type);
  }
}
