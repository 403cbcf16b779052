package dev.lockstep.typed;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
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
    public int compare(Object first, Object second, int version) {
      Optional<?> one = (Optional<?>) first;
      Optional<?> other = (Optional<?>) second;
      return one.isPresent() && other.isPresent()
          ? element.compare(one.get(), other.get(), version)
          : Boolean.compare(one.isPresent(), other.isPresent());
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
    public int compare(Object first, Object second, int version) {
      return element.compareEach((List<?>) first, (List<?>) second, version);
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
}
