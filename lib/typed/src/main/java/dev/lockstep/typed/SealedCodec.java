package dev.lockstep.typed;

import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** A sealed interface of records, as a record's object with its simple name in a further field. */
@NullMarked
final class SealedCodec implements Codec {
  private static final String TAG = "type";

  private record Variant(Class<?> type, int since, RecordCodec codec) {}

  private final DeclaredType root;
  private final SortedMap<String, Variant> variants = new TreeMap<>();

  SealedCodec(DeclaredType root, BiFunction<DeclaredType, String, Codec> codecs)
      throws NoSuchMethodException {
    this.root = root;
    addSubtypes(root, 1, codecs);
  }

  private void addSubtypes(
      DeclaredType parent, int parentSince, BiFunction<DeclaredType, String, Codec> codecs)
      throws NoSuchMethodException {
    for (Class<?> each : parent.raw().getPermittedSubclasses()) {
      int since = Math.max(parentSince, Codecs.since(each));
      if (each.isInterface() && each.isSealed()) {
        addSubtypes(parent.subtype(each), since, codecs);
      } else if (each.isRecord() && !each.isAnnotationPresent(AsString.class)) {
        add(new Variant(each, since, tagged(parent.subtype(each), codecs)));
      } else {
        throw new IllegalArgumentException(
            parent.raw().getSimpleName()
                + " permits "
                + each.getSimpleName()
                + ", but may permit only records without @AsString, and sealed interfaces");
      }
    }
  }

  /** A record may be reached through several interfaces. It is there from the earliest on. */
  private void add(Variant variant) {
    String name = variant.type.getSimpleName();
    Variant other = variants.getOrDefault(name, variant);
    if (other.type != variant.type) {
      throw new IllegalArgumentException(
          root.raw().getSimpleName() + " permits two records named " + name + "; rename one");
    }
    variants.put(name, other.since < variant.since ? other : variant);
  }

  private RecordCodec tagged(DeclaredType type, BiFunction<DeclaredType, String, Codec> codecs)
      throws NoSuchMethodException {
    String name = type.raw().getSimpleName();
    if (Stream.of(type.raw().getRecordComponents()).anyMatch(each -> each.getName().equals(TAG))) {
      throw new IllegalArgumentException(
          "%s.%s has the name of the field that tells the records of %s apart; rename it"
              .formatted(name, TAG, root.raw().getSimpleName()));
    }
    Codec tag =
        new ScalarCodec(
            "tag",
            "\"type\":\"string\",\"enum\":[\"" + name + "\"]",
            '"' + name + '"',
            JsonReader.Kind.STRING,
            text -> text,
            Object::toString,
            ScalarCodec.NATURAL,
            null);
    return RecordCodec.of(type, codecs)
        .startingWith(root.title() + name, new RecordCodec.Field(TAG, tag, 1, value -> name));
  }

  private Variant find(String name, int version) {
    Variant found = variants.get(name);
    if (found == null || found.since > version) {
      throw new Mismatch("must be one of " + names(version)).in(TAG);
    }
    return found;
  }

  private Stream<Variant> variants(int version) {
    return variants.values().stream().filter(each -> each.since <= version);
  }

  private String names(int version) {
    return variants(version)
        .map(each -> '"' + each.type.getSimpleName() + '"')
        .collect(Collectors.joining(", "));
  }

  private String nameOf(Object value) {
    return root.raw().cast(value).getClass().getSimpleName();
  }

  @Override
  public void write(Object value, StringBuilder out, int version) {
    find(nameOf(value), version).codec.write(value, out, version);
  }

  @Override
  public Object read(JsonReader in, int version) {
    int start = in.position();
    String name = tagIn(in);
    in.rewind(start);
    return find(name, version).codec.read(in, version);
  }

  /** Canonical JSON has it first, but a client may put it anywhere. */
  private static String tagIn(JsonReader in) {
    for (boolean more = in.firstField(); more; more = in.nextField()) {
      if (in.name().equals(TAG)) {
        return in.kind() == JsonReader.Kind.STRING ? in.scalar() : "";
      }
      in.skip();
    }
    return "";
  }

  @Override
  public int compare(Object first, Object second, int version) {
    int byName = nameOf(first).compareTo(nameOf(second));
    return byName != 0 ? byName : find(nameOf(first), CLIENT).codec.compare(first, second, version);
  }

  @Override
  public void describe(String path, int version, List<String> lines) {
    lines.add(path + ": one of the records " + names(version));
    variants(version)
        .forEach(each ->
            each.codec.describe(path + "(" + each.type.getSimpleName() + ")", version, lines));
  }

  @Override
  public String schema(int version) {
    return "\"title\":\""
        + root.title()
        + variants(version)
            .map(each -> "{" + each.codec.schema(version) + "}")
            .collect(Collectors.joining(",", "\",\"oneOf\":[", "]"))
        + ",\"discriminator\":{\"propertyName\":\""
        + TAG
        + "\"}";
  }

  @Override
  public int newestVersion() {
    return variants(CLIENT)
        .mapToInt(each -> Math.max(each.since, each.codec.newestVersion()))
        .max()
        .orElse(1);
  }
}
