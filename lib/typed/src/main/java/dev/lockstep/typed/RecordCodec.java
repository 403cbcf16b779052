package dev.lockstep.typed;

import static java.util.Objects.requireNonNull;

import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A record, as an object whose fields are sorted by name. So the order of its components may
 * change.
 */
@NullMarked
final class RecordCodec implements Codec {
  private record Part(String name, int index, Codec codec, int since, Method accessor) {
    boolean isRequired() {
      return since == 1 && !(codec instanceof ContainerCodec.OfOptional);
    }
  }

  private final Constructor<?> constructor;
  private final Map<String, Part> byName = new HashMap<>();
  private final List<Part> sorted;

  RecordCodec(Class<?> type, BiFunction<Type, String, Codec> codecs) throws NoSuchMethodException {
    for (RecordComponent each : type.getRecordComponents()) {
      String where = type.getSimpleName() + "." + each.getName();
      Part part =
          new Part(
              each.getName(),
              byName.size(),
              codecs.apply(each.getGenericType(), where),
              Codecs.since(each),
              each.getAccessor());
      if (!part.isRequired() && part.codec.absent() == null) {
        throw new IllegalArgumentException(
            where + " has @Since, so earlier data lacks it; make it an Optional");
      }
      part.accessor.setAccessible(true);
      byName.put(part.name, part);
    }
    sorted = List.copyOf(new TreeMap<>(byName).values());
    constructor = Reflection.canonicalConstructor(type);
  }

  @Override
  public void write(Object value, StringBuilder out, int version) {
    int start = out.append('{').length();
    for (Part part : sorted) {
      try {
        if (part.since <= version) {
          write(
              part, Mismatch.present(Reflection.invoke(part.accessor, value)), out, start, version);
        }
      } catch (Mismatch e) {
        throw e.in(part.name);
      }
    }
    out.append('}');
  }

  private static void write(Part part, Object field, StringBuilder out, int start, int version) {
    boolean mayOmit = field instanceof Optional || (version == CLIENT && part.since > 1);
    if (!mayOmit || !field.equals(part.codec.absent())) {
      out.append(out.length() == start ? "\"" : ",\"").append(part.name).append("\":");
      part.codec.write(field, out, version);
    }
  }

  @Override
  public Object read(JsonReader in, int version) {
    Object[] values = new Object[sorted.size()];
    for (boolean more = in.firstField(); more; more = in.nextField()) {
      String name = in.name();
      try {
        readField(byName.get(name), in, version, values);
      } catch (Mismatch e) {
        throw e.in(name);
      }
    }
    for (Part part : sorted) {
      if (values[part.index] == null && part.isRequired()) {
        throw new Mismatch("is missing").in(part.name);
      } else if (values[part.index] == null) {
        values[part.index] = requireNonNull(part.codec.absent());
      }
    }
    try {
      return Reflection.create(constructor, values);
    } catch (IllegalArgumentException e) {
      throw new Mismatch("is not acceptable");
    }
  }

  private static void readField(@Nullable Part part, JsonReader in, int version, Object[] values) {
    if (part == null && version == CLIENT) {
      in.skip();
    } else if (part == null || part.since > version) {
      throw new Mismatch("is unknown in version " + version + " of the service");
    } else if (values[part.index] != null) {
      throw new Mismatch("is given twice");
    } else {
      values[part.index] = part.codec.read(in, version);
    }
  }

  private Stream<Part> parts(int version) {
    return sorted.stream().filter(part -> part.since <= version);
  }

  @Override
  public void describe(String path, int version, List<String> lines) {
    lines.add(path + ": object");
    parts(version).forEach(part -> part.codec.describe(path + "." + part.name, version, lines));
  }

  @Override
  public String schema(int version) {
    String required =
        parts(version)
            .filter(Part::isRequired)
            .map(part -> '"' + part.name + '"')
            .collect(Collectors.joining(","));
    return "\"type\":\"object\",\"title\":\""
        + constructor.getDeclaringClass().getSimpleName()
        + "\",\"properties\":{"
        + parts(version)
            .map(part -> '"' + part.name + "\":{" + part.codec.schema(version) + "}")
            .collect(Collectors.joining(","))
        + (required.isEmpty() ? "}" : "},\"required\":[" + required + "]");
  }

  @Override
  public int newestVersion() {
    return sorted.stream()
        .mapToInt(part -> Math.max(part.since, part.codec.newestVersion()))
        .max()
        .orElse(1);
  }
}
