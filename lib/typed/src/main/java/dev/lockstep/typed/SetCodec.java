package dev.lockstep.typed;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.NullMarked;

/**
 * A set, as an array without duplicates. No hash code decides its order or its cost.
 *
 * @param isSorted a {@code SortedSet} has the natural order of its elements, and any other set that
 *     of {@link Codec#compare}
 */
@NullMarked
record SetCodec(Codec element, boolean isSorted) implements ContainerCodec {
  @Override
  public void write(Object value, StringBuilder out, int version) {
    List<Object> all = ordered(value, version);
    for (int i = 1; i < all.size(); i++) {
      if (element.compare(all.get(i - 1), all.get(i), version) == 0) {
        throw new Mismatch("has two elements with the same JSON");
      }
    }
    if (isSorted) {
      Comparator<?> order = ((SortedSet<?>) value).comparator();
      if (order != null && !order.equals(Comparator.naturalOrder())) {
        throw new Mismatch(
            "has a comparator, which would be lost; use the natural order or a List");
      }
      all = List.copyOf((Set<?>) value);
    }
    new OfList(element).write(all, out, version);
  }

  private List<Object> ordered(Object set, int version) {
    List<Object> all = new ArrayList<>();
    ((Set<?>) set).forEach(each -> all.add(Mismatch.present(each)));
    all.sort(element.order(version));
    return all;
  }

  @Override
  public Object read(JsonReader in, int version) {
    SortedSet<Object> all = new TreeSet<>(isSorted ? null : element.order(CLIENT));
    for (Object each : (List<?>) new OfList(element).read(in, version)) {
      if (!all.add(each)) {
        throw new Mismatch("is given twice").in(Integer.toString(all.size()));
      }
    }
    return isSorted ? Collections.unmodifiableSortedSet(all) : Collections.unmodifiableSet(all);
  }

  @Override
  public int compare(Object first, Object second, int version) {
    int bySize = Integer.compare(((Set<?>) first).size(), ((Set<?>) second).size());
    return bySize != 0
        ? bySize
        : element.compareEach(ordered(first, version), ordered(second, version), version);
  }

  @Override
  public void describe(String path, int version, List<String> lines) {
    lines.add(path + (isSorted ? ": sorted set" : ": set"));
    element.describe(path + "[]", version, lines);
  }

  /** Without {@code uniqueItems}, from which generated TypeScript makes sets that JSON loses. */
  @Override
  public String schema(int version) {
    return new OfList(element).schema(version) + ",\"description\":\"No element occurs twice.\"";
  }

  @Override
  public Object absent() {
    return isSorted ? Collections.emptySortedSet() : Set.of();
  }
}
