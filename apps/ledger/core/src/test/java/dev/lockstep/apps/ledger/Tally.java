package dev.lockstep.apps.ledger;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.lockstep.api.MessageContext;
import dev.lockstep.api.Service;
import dev.lockstep.api.Snapshot;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;

/** Counts commands. "throw" throws, and "clock" reads the local clock. */
class Tally implements Service {
  long count;

  @Override
  public byte[] executeOrdered(byte[] command, MessageContext context) {
    count++;
    return switch (new String(command, UTF_8)) {
      case "throw" -> throw new IllegalStateException("as asked");
      case "clock" -> bytes("" + System.nanoTime());
      case "context" ->
          bytes(
              Arrays.asList(
                      context,
                      context.batch(),
                      context.session(),
                      context.sequence(),
                      context.random().nextLong())
                  .toString());
      default -> bytes("" + count);
    };
  }

  @Override
  public byte[] executeUnordered(byte[] command, MessageContext context) {
    return bytes("" + count);
  }

  @Override
  public Snapshot snapshot() {
    long now = count;
    return out -> new DataOutputStream(out).writeLong(now);
  }

  @Override
  public void restore(InputStream in) throws IOException {
    count = new DataInputStream(in).readLong();
  }

  static byte[] bytes(String text) {
    return text.getBytes(UTF_8);
  }
}
