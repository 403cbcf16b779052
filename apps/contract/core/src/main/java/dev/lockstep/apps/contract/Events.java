package dev.lockstep.apps.contract;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.lockstep.apps.contract.wasm.Trap;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/** The events of one call, in the forms that wasmd gives them. */
@NullMarked
final class Events {
  private static final int MAX_BYTES = 256 << 10;

  private record Event(ObjectNode json, int bytesSoFar) {}

  private final List<Event> all = new ArrayList<>();
  private boolean sorts;

  Events(boolean sortsAll) {
    sorts = sortsAll;
  }

  int size() {
    return all.size();
  }

  void dropFrom(int index) {
    all.subList(index, all.size()).clear();
  }

  ArrayNode from(int index) {
    ArrayNode array = JsonNodeFactory.instance.arrayNode();
    all.subList(index, all.size()).forEach(each -> array.add(each.json));
    return array;
  }

  /** Runs a contract's message. wasmd sorts the attributes of all events that follow from it. */
  <T> T sorting(Supplier<T> message) {
    boolean before = sorts;
    sorts = true;
    try {
      return message.get();
    } finally {
      sorts = before;
    }
  }

  void add(String type, String address, List<Map.Entry<String, String>> attributes) {
    List<Map.Entry<String, String>> entries = new ArrayList<>(attributes);
    // wasmd puts the address first, except in this event.
    entries.add(
        type.equals("migrate") ? entries.size() : 0, Map.entry("_contract_address", address));
    if (sorts) {
      entries.sort(Map.Entry.comparingByKey());
    }
    ObjectNode event = Fields.object().put("type", type);
    ArrayNode list = event.putArray("attributes");
    entries.forEach(
        each -> list.addObject().put("key", each.getKey()).put("value", each.getValue()));
    int bytes =
        Fields.bytes(event).length + (all.isEmpty() ? 0 : all.get(all.size() - 1).bytesSoFar);
    if (bytes > MAX_BYTES) {
      throw new Trap("the events of the call have more than " + MAX_BYTES + " bytes");
    }
    all.add(new Event(event, bytes));
  }

  /**
   * Adds those of a contract's response. It cannot forge the host's, or another contract's address.
   */
  void addOf(JsonNode response, String address) {
    List<Map.Entry<String, String>> own = attributes(response);
    if (!own.isEmpty()) {
      add("wasm", address, own);
    }
    for (JsonNode event : Fields.array(response, "events")) {
      String type = Fields.text(event, "type").trim();
      Fields.require(type.length() > 2, "type");
      add("wasm-" + type, address, attributes(event));
    }
  }

  private static List<Map.Entry<String, String>> attributes(JsonNode holder) {
    List<Map.Entry<String, String>> attributes = new ArrayList<>();
    for (JsonNode each : Fields.array(holder, "attributes")) {
      String key = Fields.text(each, "key").trim();
      Fields.require(!key.isEmpty() && !key.startsWith("_"), "key");
      attributes.add(Map.entry(key, Fields.text(each, "value").trim()));
    }
    return attributes;
  }
}
