package dev.lockstep.typed;

import static java.nio.charset.StandardCharsets.UTF_8;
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
import java.util.stream.IntStream;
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

  /** A field with its place among the creator's values, and its name as canonical JSON has it. */
  private static final class Slot {
    final Field field;
    final int index;
    final String label;
    final byte[] labelBytes;

    Slot(Field field, int index) {
      this.field = field;
      this.index = index;
      label = '"' + field.name + "\":";
      labelBytes = label.getBytes(UTF_8);
    }
  }

  private final String title;
  private final Slot[] slots;
  private final Map<String, Slot> byName = new HashMap<>();
  private final Function<Object[], Object> creator;

  /** The creator gets the values in the order of the fields here. */
  RecordCodec(String title, List<Field> declared, Function<Object[], Object> creator) {
    this(
        title,
        IntStream.range(0, declared.size())
            .mapToObj(i -> new Slot(declared.get(i), i))
            .sorted(Comparator.comparing(slot -> slot.field.name)),
        creator);
  }

  private RecordCodec(String title, Stream<Slot> inOrder, Function<Object[], Object> creator) {
    this.title = title;
    this.creator = creator;
    slots = inOrder.toArray(Slot[]::new);
    for (Slot slot : slots) {
      byName.put(slot.field.name, slot);
    }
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
        Stream.concat(Stream.of(new Slot(first, slots.length)), Stream.of(slots)),
        values -> creator.apply(Arrays.copyOf(values, slots.length)));
  }

  @Override
  public void write(Object value, StringBuilder out, int version) {
    int start = out.append('{').length();
    for (Slot slot : slots) {
      try {
        if (slot.field.since <= version) {
          write(slot, slot.field.in(value), out, start, version);
        }
      } catch (Mismatch e) {
        throw e.in(slot.field.name);
      }
    }
    out.append('}');
  }

  private static void write(Slot slot, Object value, StringBuilder out, int start, int version) {
    Codec codec = slot.field.codec;
    boolean mayOmit = value instanceof Optional || (version == CLIENT && slot.field.since > 1);
    if (!mayOmit || !value.equals(codec.absent())) {
      codec.write(
          value, (out.length() == start ? out : out.append(',')).append(slot.label), version);
    }
  }

  @Override
  public Object read(JsonReader in, int version) {
    Object[] values = new Object[slots.length];
    int next = 0;
    for (boolean more = in.firstField(); more; more = in.nextField()) {
      // Stored values and Java clients have the fields in order, which spares looking them up.
      if (next < slots.length && in.takeExactly(slots[next].labelBytes)) {
        readField(slots[next].field.name, slots[next], in, version, values);
      } else {
        String name = in.name();
        readField(name, byName.get(name), in, version, values);
      }
      next++;
    }
    for (Slot slot : slots) {
      if (values[slot.index] == null && slot.field.isRequired()) {
        throw new Mismatch("is missing").in(slot.field.name);
      } else if (values[slot.index] == null) {
        values[slot.index] = requireNonNull(slot.field.codec.absent());
      }
    }
    try {
      return creator.apply(values);
    } catch (IllegalArgumentException e) {
      throw new Mismatch("is not acceptable");
    }
  }

  private static void readField(
      String name, @Nullable Slot slot, JsonReader in, int version, Object[] values) {
    try {
      if (slot == null && version == CLIENT) {
        in.skip();
      } else if (slot == null || slot.field.since > version) {
        throw new Mismatch("is unknown in version " + version + " of the service");
      } else if (values[slot.index] != null) {
        throw new Mismatch("is given twice");
      } else {
        values[slot.index] = slot.field.codec.read(in, version);
      }
    } catch (Mismatch e) {
      throw e.in(name);
    }
  }

  @Override
  public int compare(Object first, Object second, int version) {
    int order = 0;
    for (int i = 0; order == 0 && i < slots.length; i++) {
      Field field = slots[i].field;
      if (field.since <= version) {
        order = field.codec.compare(field.in(first), field.in(second), version);
      }
    }
    return order;
  }

  private Stream<Field> fields(int version) {
    return Stream.of(slots).map(slot -> slot.field).filter(field -> field.since <= version);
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
    return fields(CLIENT)
        .mapToInt(field -> Math.max(field.since, field.codec.newestVersion()))
        .max()
        .orElse(1);
  }
}
