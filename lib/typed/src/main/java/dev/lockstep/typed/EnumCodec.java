package dev.lockstep.typed;

import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/** An enum, as the name of its constant. */
@NullMarked
final class EnumCodec implements Codec {
  private record Constant(Object value, int since) {}

  private final SortedMap<String, Constant> constants = new TreeMap<>();

  EnumCodec(Class<?> type) throws NoSuchFieldException {
    for (Object each : type.getEnumConstants()) {
      String name = ((Enum<?>) each).name();
      constants.put(name, new Constant(each, Codecs.since(type.getField(name))));
    }
  }

  private Object find(String name, int version) {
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
  public void write(Object value, StringBuilder out, int version) {
    CanonicalJson.quote(((Enum<?>) find(((Enum<?>) value).name(), version)).name(), out);
  }

  @Override
  public Object read(JsonReader in, int version) {
    return find(in.kind() == JsonReader.Kind.STRING ? in.scalar() : "", version);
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
