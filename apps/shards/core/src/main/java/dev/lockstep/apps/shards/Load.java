package dev.lockstep.apps.shards;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.services.command.ByteReader;
import dev.lockstep.services.command.RefusedException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.NullMarked;

/**
 * The recent calls of a store, from the samples of its replicas. A group's rate is the median over
 * at least 2f+1 replicas, so faulty ones cannot take it outside what correct ones saw.
 *
 * @param groups for each group, the samples of each replica that answered
 */
@NullMarked
record Load(List<List<List<Sample>>> groups) {
  /** A key that stands for so many calls per second. */
  record Sample(Bytes key, double rate) {}

  /** Reads what a {@link LoadSampler} wrote. */
  static List<Sample> read(ByteReader in) throws RefusedException {
    double seconds = in.i64() / 1e9;
    Wire.require(seconds >= 1, "the sample covers no time");
    List<Sample> samples = new ArrayList<>();
    for (int left = in.count(2 * Integer.BYTES); left > 0; left--) {
      int calls = in.i32();
      List<byte[]> keys = Wire.list(in, from -> from.bytes(LoadSampler.MAX_KEY_BYTES));
      Wire.require(
          calls >= keys.size()
              && samples.size() + keys.size() <= LoadSampler.SECONDS * LoadSampler.KEYS_PER_SECOND,
          "the sample has too many keys");
      keys.forEach(key -> samples.add(new Sample(new Bytes(key), calls / seconds / keys.size())));
    }
    return samples;
  }

  /** Calls per second to these ranges, including those that a former owner served. */
  double rate(List<KeyRange> ranges) {
    double total = 0;
    for (List<List<Sample>> replicas : groups) {
      double[] rates = replicas.stream().mapToDouble(each -> rate(each, ranges)).sorted().toArray();
      total += rates[rates.length / 2];
    }
    return total;
  }

  private static double rate(List<Sample> samples, List<KeyRange> ranges) {
    return samples.stream()
        .filter(sample -> isIn(sample.key().array(), ranges))
        .mapToDouble(Sample::rate)
        .sum();
  }

  private static boolean isIn(byte[] key, List<KeyRange> ranges) {
    return ranges.stream().anyMatch(range -> range.contains(key));
  }

  /** The distinct sampled keys in these ranges, sorted. */
  List<byte[]> keysIn(List<KeyRange> ranges) {
    SortedSet<byte[]> keys = new TreeSet<>(Arrays::compareUnsigned);
    groups.stream()
        .flatMap(List::stream)
        .flatMap(List::stream)
        .map(sample -> sample.key().array())
        .filter(key -> isIn(key, ranges))
        .forEach(keys::add);
    return List.copyOf(keys);
  }
}
