package dev.lockstep.cli.shards;

import dev.lockstep.api.MessageContext;
import dev.lockstep.api.RequestVerifier;
import dev.lockstep.api.Snapshot;
import dev.lockstep.apps.shards.KeyRange;
import dev.lockstep.apps.shards.Partitionable;
import dev.lockstep.cli.Text;
import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.services.command.ByteReader;
import dev.lockstep.services.command.ByteWriter;
import dev.lockstep.services.command.RefusedException;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.TreeMap;
import java.util.UUID;

/** Counts how often each command was ordered. A command is its own key. */
public final class ShardedCounters implements Partitionable, RequestVerifier {
  private static final int MAX_KEY_BYTES = 100;

  private final TreeMap<byte[], Integer> counts = new TreeMap<>(Arrays::compareUnsigned);

  @Override
  public boolean isValid(UUID client, byte[] command) {
    return !Text.of(command).equals("forbidden");
  }

  @Override
  public String format() {
    return "counters/1";
  }

  @Override
  public KeyRange keysOf(byte[] command) {
    return command.length > MAX_KEY_BYTES ? null : KeyRange.only(command);
  }

  @Override
  public byte[] executeOrdered(byte[] command, MessageContext context) {
    return keysOf(command) == null ? null : Text.bytes("" + counts.merge(command, 1, Integer::sum));
  }

  @Override
  public byte[] executeUnordered(byte[] command, MessageContext context) {
    return null;
  }

  @Override
  public Export exportRange(KeyRange range, int maxBytes) {
    ByteWriter out = new ByteWriter();
    counts.forEach((key, count) -> {
      if (range.contains(key)) {
        out.flag(true).bytes(key).i32(count);
      }
    });
    return new Export(range, new Bytes(out.flag(false).toByteArray()));
  }

  @Override
  public void importRange(KeyRange range, byte[] data) {
    try {
      for (ByteReader in = new ByteReader(data); in.flag(); ) {
        counts.put(in.bytes(MAX_KEY_BYTES), in.i32());
      }
    } catch (RefusedException e) {
      throw new IllegalArgumentException(e);
    }
  }

  @Override
  public void removeRange(KeyRange range) {
    counts.keySet().removeIf(range::contains);
  }

  @Override
  public long bytesIn(KeyRange range) {
    return exportRange(range, Integer.MAX_VALUE).data().length();
  }

  @Override
  public Snapshot snapshot() {
    byte[] all = exportRange(KeyRange.ALL, Integer.MAX_VALUE).data().array();
    return out -> out.write(all);
  }

  @Override
  public void restore(InputStream in) throws IOException {
    counts.clear();
    importRange(KeyRange.ALL, in.readAllBytes());
  }
}
