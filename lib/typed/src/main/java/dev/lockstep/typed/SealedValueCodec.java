package dev.lockstep.typed;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.lockstep.api.Sealer;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A {@link Sealed} value. In the group it has the fields {@code author}, {@code readers} and {@code
 * sealed}. Only a client reads or writes {@code value} and {@code subject}, which {@link
 * SealedCalls} takes out of calls and puts into results.
 */
@NullMarked
record SealedValueCodec(Codec element, String title) implements ContainerCodec {
  /** Marks it in a schema. */
  static final String MARK = "x-sealed";

  private record Stored(String author, List<String> readers, String sealed) {}

  private static final Codec STORED = Codecs.of(Stored.class, "");
  private static final Pattern NAME = Pattern.compile("[A-Za-z0-9._-]{1,40}");
  private static final Pattern BASE64 = Pattern.compile("[A-Za-z0-9+/]++={0,2}");

  static boolean occursIn(String schema) {
    return schema.contains('"' + MARK + "\":true");
  }

  static boolean areNames(List<String> readers) {
    return readers.size() <= Sealer.Audience.MAX_READERS
        && readers.stream().allMatch(NAME.asMatchPredicate());
  }

  static String json(Sealer.Box box) {
    return new String(
        CanonicalJson.write(
            "", STORED, new Stored(box.author(), box.readers(), box.ciphertext()), 1),
        UTF_8);
  }

  /** Reads the three fields. A client passes any others. */
  static Sealer.Box box(JsonReader in, int version) {
    Stored stored = (Stored) STORED.read(in, version);
    if (!areNames(stored.readers)
        || !stored.readers.contains(stored.author)
        || !BASE64.matcher(stored.sealed).matches()) {
      throw new Mismatch("is not a sealed value");
    }
    return new Sealer.Box(stored.author, stored.readers, stored.sealed);
  }

  @Override
  public void write(Object value, StringBuilder out, int version) {
    Sealed<?> sealed = (Sealed<?>) value;
    if (sealed.box != null) {
      out.append(json(sealed.box));
      return;
    } else if (version != CLIENT) {
      throw new Mismatch("is not encrypted; only a client can seal a value");
    }
    out.append("{\"readers\":")
        .append(
            sealed.readers().stream()
                .map(CanonicalJson::quoted)
                .collect(Collectors.joining(",", "[", "]")));
    sealed
        .audience
        .subject()
        .ifPresent(subject -> CanonicalJson.quote(subject, out.append(",\"subject\":")));
    element.write(Mismatch.present(sealed.plain), out.append(",\"value\":"), version);
    out.append('}');
  }

  @Override
  public Object read(JsonReader in, int version) {
    int start = in.position();
    Sealer.Box box = box(in, version);
    in.requireAuthor(box.author());
    Object plain = null;
    if (version == CLIENT) {
      in.rewind(start);
      for (boolean more = in.firstField(); more; more = in.nextField()) {
        boolean isValue = in.name().equals("value");
        byte[] field = in.raw();
        plain = isValue ? opened(field) : plain;
      }
    }
    return new Sealed<>(plain, new Sealer.Audience(box.readers(), Optional.empty()), box);
  }

  /** No replica has checked what its author put in, and that must not fail a whole page. */
  private @Nullable Object opened(byte[] json) {
    try {
      return CanonicalJson.read(json, 0, element, CLIENT);
    } catch (RuntimeException unfit) {
      return null;
    }
  }

  @Override
  public int compare(Object first, Object second, int version) {
    return Arrays.compareUnsigned(
        CanonicalJson.write("", this, first, version),
        CanonicalJson.write("", this, second, version));
  }

  @Override
  public void describe(String path, int version, List<String> lines) {
    element.describe(path + "(sealed)", version, lines);
  }

  @Override
  public String schema(int version) {
    return "\"type\":\"object\",\"title\":\""
        + title
        + "\",\""
        + MARK
        + "\":true,\"properties\":{\"author\":{\"type\":\"string\"},\"readers\":{\"type\":\"array\",\"items\":{\"type\":\"string\"}},"
        + "\"sealed\":{\"type\":\"string\"},\"subject\":{\"type\":\"string\"},\"value\":{"
        + element.schema(version)
        + "}}";
  }
}
