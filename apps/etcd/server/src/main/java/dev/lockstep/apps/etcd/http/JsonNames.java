package dev.lockstep.apps.etcd.http;

import com.google.protobuf.Descriptors.FieldDescriptor;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.NullMarked;

/** The names of fields in JSON, which are those in etcd's own definitions. */
@NullMarked
final class JsonNames {
  /** By the field's name, or by that of its message and its own. */
  private static final Map<String, String> DIFFERENT =
      Map.ofEntries(
          Map.entry("id", "ID"),
          Map.entry("ttl", "TTL"),
          Map.entry("granted_ttl", "grantedTTL"),
          Map.entry("client_urls", "clientURLs"),
          Map.entry("AlarmRequest.member_id", "memberID"),
          Map.entry("AlarmMember.member_id", "memberID"),
          Map.entry("RequestOp.delete", "request_delete_range"),
          Map.entry("ResponseOp.delete", "response_delete_range"));

  private static final Map<FieldDescriptor, String> NAMES = new ConcurrentHashMap<>();

  private JsonNames() {}

  static String of(FieldDescriptor field) {
    return NAMES.computeIfAbsent(field, JsonNames::derive);
  }

  private static String derive(FieldDescriptor field) {
    String message = field.getContainingType().getName();
    String name = field.getName();
    String regular =
        switch (message) {
          case "RequestOp" -> "request_" + name;
          case "ResponseOp" -> "response_" + name;
          case "WatchRequest" -> name + "_request";
          case "StatusResponse" -> field.getJsonName();
          default -> name;
        };
    return DIFFERENT.getOrDefault(message + "." + name, DIFFERENT.getOrDefault(name, regular));
  }

  /** The other spelling that a request may use, such as rangeEnd for range_end. */
  static String inCamelCase(String name) {
    StringBuilder camel = new StringBuilder(name);
    for (int at = camel.indexOf("_"); at >= 0; at = camel.indexOf("_")) {
      camel.deleteCharAt(at).setCharAt(at, Character.toUpperCase(camel.charAt(at)));
    }
    return camel.toString();
  }
}
