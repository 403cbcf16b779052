package dev.lockstep.typed;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/** A type that holds values of another one. What it reads is unmodifiable. */
@NullMarked
interface ContainerCodec extends Codec {
  Codec element();

  @Override
  default int newestVersion() {
    return element().newestVersion();
  }

  /** The value or null. A record leaves the field out instead. */
  record OfOptional(Codec element) implements ContainerCodec {
    @Override
    public void write(Object value, StringBuilder out, int version) {
      ((Optional<?>) value)
          .ifPresentOrElse(
              present -> element.write(present, out, version), () -> out.append("null"));
    }

    @Override
    public Object read(JsonReader in, int version) {
      return in.takeNull() ? Optional.empty() : Optional.of(element.read(in, version));
    }

    @Override
    public void describe(String path, int version, List<String> lines) {
      element.describe(path + "?", version, lines);
    }

    @Override
    public String schema(int version) {
      return element.schema(version) + ",\"nullable\":true";
    }

    @Override
    public Object absent() {
      return Optional.empty();
    }
  }

  /** An array. */
  record OfList(Codec element) implements ContainerCodec {
    @Override
    public void write(Object value, StringBuilder out, int version) {
      int start = out.append('[').length();
      for (Object each : (List<?>) value) {
        element.write(
            Mismatch.present(each), out.length() == start ? out : out.append(','), version);
      }
      out.append(']');
    }

    @Override
    public Object read(JsonReader in, int version) {
      List<Object> all = new ArrayList<>();
      for (boolean more = in.firstElement(); more; more = in.nextElement()) {
        try {
          all.add(element.read(in, version));
        } catch (Mismatch e) {
          throw e.in(Integer.toString(all.size()));
        }
      }
      return List.copyOf(all);
    }

    @Override
    public void describe(String path, int version, List<String> lines) {
      element.describe(path + "[]", version, lines);
    }

    @Override
    public String schema(int version) {
      return "\"type\":\"array\",\"items\":{" + element.schema(version) + "}";
    }

    @Override
    public Object absent() {
      return List.of();
    }
  }

  /** An object with any keys, sorted both when it is written and when it is read. */
  record OfMap(Codec element) implements ContainerCodec {
    @Override
    public void write(Object value, StringBuilder out, int version) {
      int start = out.append('{').length();
      new TreeMap<Object, Object>((Map<?, ?>) value)
          .forEach(
              (key, each) -> {
                CanonicalJson.quote((String) key, out.length() == start ? out : out.append(','));
                element.write(Mismatch.present(each), out.append(':'), version);
              });
      out.append('}');
    }

    @Override
    public Object read(JsonReader in, int version) {
      SortedMap<String, Object> all = new TreeMap<>();
      for (boolean more = in.firstField(); more; more = in.nextField()) {
        String key = in.name();
        try {
          if (all.put(key, element.read(in, version)) != null) {
            throw new Mismatch("is given twice");
          }
        } catch (Mismatch e) {
          throw e.in(key);
        }
      }
      return Collections.unmodifiableSortedMap(all);
    }

    @Override
    public void describe(String path, int version, List<String> lines) {
      element.describe(path + "{}", version, lines);
    }

    @Override
    public String schema(int version) {
      return "\"type\":\"object\",\"additionalProperties\":{" + element.schema(version) + "}";
    }

    @Override
    public Object absent() {
      return Map.of();
    }
  }
}
