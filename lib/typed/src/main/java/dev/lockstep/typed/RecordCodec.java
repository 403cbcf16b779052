package dev.lockstep.typed;

import static java.util.Objects.requireNonNull;

import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A record or a list of parameters, as an object whose fields are sorted by name. So the order of
 * their declarations may change.
 */
@NullMarked
final class RecordCodec implements Codec {
  record Field(String name, Codec codec, int since, Function<Object, @Nullable Object> getter) {
    boolean isRequired() {
      return since == 1 && !(codec instanceof ContainerCodec.OfOptional);
    }

    /** Refuses a later field for which earlier data has no value. */
    Field checked(String where) {
      if (!isRequired() && codec.absent() == null) {
        throw new IllegalArgumentException(
            where + " has @Since, so earlier data lacks it; make it an Optional");
      }
      return this;
    }

    private Object in(Object holder) {
      return Mismatch.present(getter.apply(holder));
    }
  }

  private final String title;
  private final List<Field> declared;
  private final List<Field> sorted;
  private final Map<String, Integer> indexes = new HashMap<>();
  private final Function<Object[], Object> creator;

  /** The creator gets the values in the order of the fields here. */
  RecordCodec(String title, List<Field> declared, Function<Object[], Object> creator) {
    this(
        title,
        declared,
        declared.stream().sorted(Comparator.comparing(Field::name)).toList(),
        creator);
  }

  private RecordCodec(
      String title, List<Field> declared, List<Field> sorted, Function<Object[], Object> creator) {
    this.title = title;
    this.declared = declared;
    this.sorted = sorted;
    this.creator = creator;
    declared.forEach(field -> indexes.put(field.name, indexes.size()));
  }

  static RecordCodec of(DeclaredType type, BiFunction<DeclaredType, String, Codec> codecs)
      throws NoSuchMethodException {
    Class<?> raw = type.raw();
    List<Field> fields = new ArrayList<>();
    for (RecordComponent each : raw.getRecordComponents()) {
      String where = raw.getSimpleName() + "." + each.getName();
      Codec codec = codecs.apply(type.member(each.getGenericType()), where);
      Method accessor = each.getAccessor();
      accessor.setAccessible(true);
      fields.add(
          new Field(
                  each.getName(),
                  codec,
                  Codecs.since(each),
                  value -> Reflection.get(accessor, raw.cast(value)))
              .checked(where));
    }
    Constructor<?> constructor = Reflection.canonicalConstructor(raw);
    return new RecordCodec(type.title(), fields, values -> Reflection.create(constructor, values));
  }

  /** The same with a field before all others, which the creator does not get. */
  RecordCodec startingWith(String newTitle, Field first) {
    return new RecordCodec(
        newTitle,
        Stream.concat(declared.stream(), Stream.of(first)).toList(),
        Stream.concat(Stream.of(first), sorted.stream()).toList(),
        values -> creator.apply(Arrays.copyOf(values, declared.size())));
  }

  @Override
  public void write(Object value, StringBuilder out, int version) {
    int start = out.append('{').length();
    for (Field field : sorted) {
      try {
        if (field.since <= version) {
          write(field, field.in(value), out, start, version);
        }
      } catch (Mismatch e) {
        throw e.in(field.name);
      }
    }
    out.append('}');
  }

  private static void write(Field field, Object value, StringBuilder out, int start, int version) {
    boolean mayOmit = value instanceof Optional || (version == CLIENT && field.since > 1);
    if (!mayOmit || !value.equals(field.codec.absent())) {
      out.append(out.length() == start ? "\"" : ",\"").append(field.name).append("\":");
      field.codec.write(value, out, version);
    }
  }

  @Override
  public Object read(JsonReader in, int version) {
    Object[] values = new Object[declared.size()];
    int given = 0;
    for (boolean more = in.firstField(); more; more = in.nextField()) {
      String name = in.name();
      try {
        given += readField(indexes.get(name), in, version, values) ? 1 : 0;
      } catch (Mismatch e) {
        throw e.in(name);
      }
    }
    if (given < values.length) {
      fillAbsent(values);
    }
    try {
      return creator.apply(values);
    } catch (IllegalArgumentException e) {
      throw new Mismatch("is not acceptable");
    }
  }

  /** Returns whether the field is one of this type's. */
  private boolean readField(@Nullable Integer index, JsonReader in, int version, Object[] values) {
    if (index == null && version == CLIENT) {
      in.skip();
      return false;
    } else if (index == null || declared.get(index).since > version) {
      throw new Mismatch("is unknown in version " + version + " of the service");
    } else if (values[index] != null) {
      throw new Mismatch("is given twice");
    }
    values[index] = declared.get(index).codec.read(in, version);
    return true;
  }

  private void fillAbsent(Object[] values) {
    for (Field field : sorted) {
      int index = requireNonNull(indexes.get(field.name));
      if (values[index] == null && field.isRequired()) {
        throw new Mismatch("is missing").in(field.name);
      } else if (values[index] == null) {
        values[index] = requireNonNull(field.codec.absent());
      }
    }
  }

  @Override
  public int compare(Object first, Object second, int version) {
    for (Field field : sorted) {
      int order =
          field.since > version
              ? 0
              : field.codec.compare(field.in(first), field.in(second), version);
      if (order != 0) {
        return order;
      }
    }
    return 0;
  }

  private Stream<Field> fields(int version) {
    return sorted.stream().filter(field -> field.since <= version);
  }

  @Override
  public void describe(String path, int version, List<String> lines) {
    lines.add(path + ": object");
    fields(version).forEach(field -> field.codec.describe(path + "." + field.name, version, lines));
  }

  @Override
  public String schema(int version) {
    String required =
        fields(version)
            .filter(Field::isRequired)
            .map(field -> '"' + field.name + '"')
            .collect(Collectors.joining(","));
    return "\"type\":\"object\",\"title\":\""
        + title
        + "\",\"properties\":{"
        + fields(version)
            .map(field -> '"' + field.name + "\":{" + field.codec.schema(version) + "}")
            .collect(Collectors.joining(","))
        + (required.isEmpty() ? "}" : "},\"required\":[" + required + "]");
  }

  @Override
  public int newestVersion() {
    return sorted.stream()
        .mapToInt(field -> Math.max(field.since, field.codec.newestVersion()))
        .max()
        .orElse(1);
  }
}
