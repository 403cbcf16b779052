package dev.lockstep.typed;

import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/** An enum, as the name of its constant. */
@NullMarked
final class EnumCodec implements WordCodec {
  private record Constant(Object value, int since) {}

  private final Class<?> type;
  private final SortedMap<String, Constant> constants = new TreeMap<>();

  EnumCodec(Class<?> type) throws NoSuchFieldException {
    this.type = type;
    for (Object each : type.getEnumConstants()) {
      String name = ((Enum<?>) each).name();
      constants.put(name, new Constant(each, Codecs.since(type.getField(name))));
    }
  }

  @Override
  public Object parse(String name, int version) {
    Constant found = constants.get(name);
    if (found == null || found.since > version) {
      throw new Mismatch("must be one of " + names(version));
    }
    return found.value;
  }

  private String names(int version) {
    return constants.entrySet().stream()
        .filter(each -> each.getValue().since <= version)
        .map(each -> '"' + each.getKey() + '"')
        .collect(Collectors.joining(", "));
  }

  @Override
  public String print(Object value, int version) {
    return ((Enum<?>) parse(((Enum<?>) value).name(), version)).name();
  }

  @Override
  public void write(Object value, StringBuilder out, int version) {
    CanonicalJson.quote(print(value, version), out);
  }

  /** By name, because the constants may change their places. */
  @Override
  public int compare(Object first, Object second, int version) {
    return ((Enum<?>) type.cast(first)).name().compareTo(((Enum<?>) type.cast(second)).name());
  }

  @Override
  public Object read(JsonReader in, int version) {
    return parse(in.kind() == JsonReader.Kind.STRING ? in.scalar() : "", version);
  }

  @Override
  public void describe(String path, int version, List<String> lines) {
    lines.add(path + ": one of " + names(version));
  }

  @Override
  public String schema(int version) {
    return "\"type\":\"string\",\"enum\":[" + names(version) + "]";
  }

  @Override
  public int newestVersion() {
    return constants.values().stream().mapToInt(Constant::since).max().orElse(1);
  }
}
