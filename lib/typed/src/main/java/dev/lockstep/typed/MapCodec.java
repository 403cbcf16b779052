package dev.lockstep.typed;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/** A map, as an object that is sorted by its keys both when it is written and when it is read. */
@NullMarked
record MapCodec(WordCodec keys, boolean hasStringKeys, Codec element) implements ContainerCodec {
  private SortedMap<Object, Object> empty() {
    return hasStringKeys ? new TreeMap<>() : new TreeMap<>(keys.order(CLIENT));
  }

  private SortedMap<Object, Object> sorted(Object value) {
    SortedMap<Object, Object> all = empty();
    all.putAll((Map<?, ?>) value);
    return all;
  }

  @Override
  public void write(Object value, StringBuilder out, int version) {
    SortedMap<Object, Object> all = sorted(value);
    if (all.size() < ((Map<?, ?>) value).size() && !hasStringKeys) {
      throw new Mismatch("has two keys with the same text");
    }
    int start = out.append('{').length();
    all.forEach((key, each) -> {
      CanonicalJson.quote(keys.print(key, version), out.length() == start ? out : out.append(','));
      element.write(Mismatch.present(each), out.append(':'), version);
    });
    out.append('}');
  }

  @Override
  public Object read(JsonReader in, int version) {
    SortedMap<Object, Object> all = empty();
    for (boolean more = in.firstField(); more; more = in.nextField()) {
      String name = in.name();
      try {
        if (all.put(key(name, version), element.read(in, version)) != null) {
          throw new Mismatch("is given twice");
        }
      } catch (Mismatch e) {
        throw e.in(name);
      }
    }
    return Collections.unmodifiableSortedMap(all);
  }

  private Object key(String name, int version) {
    try {
      return keys.parse(name, version);
    } catch (Mismatch e) {
      throw new Mismatch("has a name that " + e.getMessage());
    }
  }

  @Override
  public int compare(Object first, Object second, int version) {
    int bySize = Integer.compare(((Map<?, ?>) first).size(), ((Map<?, ?>) second).size());
    if (bySize != 0) {
      return bySize;
    }
    SortedMap<Object, Object> one = sorted(first);
    SortedMap<Object, Object> other = sorted(second);
    int byKeys = keys.compareEach(one.keySet(), other.keySet(), version);
    return byKeys != 0 ? byKeys : element.compareEach(one.values(), other.values(), version);
  }

  @Override
  public void describe(String path, int version, List<String> lines) {
    if (!hasStringKeys) {
      keys.describe(path + "{key}", version, lines);
    }
    element.describe(path + "{}", version, lines);
  }

  @Override
  public String schema(int version) {
    return "\"type\":\"object\",\"additionalProperties\":{" + element.schema(version) + "}";
  }

  @Override
  public int newestVersion() {
    return Math.max(keys.newestVersion(), element.newestVersion());
  }

  @Override
  public Object absent() {
    return Map.of();
  }
}
