package dev.lockstep.simulator.run;

import dev.lockstep.protocol.bytes.CodecLimits;
import dev.lockstep.protocol.bytes.DecodeException;
import dev.lockstep.protocol.message.Codec;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.simulator.machine.Variant;
import dev.lockstep.simulator.plan.Restrictions;
import dev.lockstep.simulator.plan.RunConfig;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Measures what each type of message costs the real code on this machine: to encode, to decode, and
 * to handle in the core of a replica, without signatures. From these come the figures by which
 * simulated replicas spend their time.
 */
public final class CostTable {
  private static final int SAMPLES = 200;
  private static final int REPEATS = 200;

  private static final class Type {
    final List<Message> samples = new ArrayList<>();
    long count;
    long nanos;
  }

  private CostTable() {}

  /** A table for humans, one line for each type of message that the runs had. */
  public static List<String> measure(long firstSeed, long lastSeed, Restrictions restrictions) {
    Map<String, Type> types = new TreeMap<>();
    // The first round is for the compilers.
    for (int round = 0; round < 2; round++) {
      types.clear();
      for (long seed = firstSeed; seed <= lastSeed; seed++) {
        run(RunConfig.draw(seed, restrictions), types);
      }
    }
    List<String> lines = new ArrayList<>();
    lines.add(
        String.format(
            "%-16s %9s %7s %10s %10s %10s",
            "message", "handled", "bytes", "encode ns", "decode ns", "handle ns"));
    types.forEach((name, type) -> lines.add(line(name, type)));
    return lines;
  }

  private static void run(RunConfig config, Map<String, Type> types) {
    Simulation simulation = new Simulation(config, Variant.standard(), List.of(), null);
    simulation.onHandled((message, nanos) -> {
      Type type = types.computeIfAbsent(message.getClass().getSimpleName(), any -> new Type());
      type.count++;
      type.nanos += nanos;
      if (type.samples.size() < SAMPLES) {
        type.samples.add(message);
      }
    });
    simulation.run();
  }

  private static String line(String name, Type type) {
    List<byte[]> encoded = new ArrayList<>();
    long encoding = 0;
    long decoding = 0;
    long bytes = 0;
    for (int repeat = 0; repeat < REPEATS; repeat++) {
      encoded.clear();
      long began = System.nanoTime();
      for (Message sample : type.samples) {
        encoded.add(Codec.encode(sample));
      }
      long encodedAt = System.nanoTime();
      for (byte[] each : encoded) {
        bytes += decode(each) == null ? 0 : each.length;
      }
      // Only the second half, when the code is compiled.
      if (2 * repeat >= REPEATS) {
        encoding += encodedAt - began;
        decoding += System.nanoTime() - encodedAt;
      }
    }
    long measured = (long) type.samples.size() * REPEATS / 2;
    return String.format(
        "%-16s %9d %7d %10d %10d %10d",
        name,
        type.count,
        bytes / (2 * measured),
        encoding / measured,
        decoding / measured,
        type.nanos / type.count);
  }

  private static Message decode(byte[] bytes) {
    try {
      return Codec.decode(bytes, CodecLimits.DEFAULTS);
    } catch (DecodeException e) {
      throw new IllegalStateException("a message that was encoded before", e);
    }
  }
}
