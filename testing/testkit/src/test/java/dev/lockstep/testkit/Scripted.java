package dev.lockstep.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.lockstep.api.MessageContext;
import dev.lockstep.api.Service;
import dev.lockstep.api.Snapshot;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;

/** A counter whose commands are words. Some of them do what a service must not do. */
class Scripted implements Service {
  long count;
  private long notInSnapshot;

  static byte[] bytes(Object value) {
    return value.toString().getBytes(UTF_8);
  }

  @Override
  public byte[] executeOrdered(byte[] command, MessageContext context) {
    return bytes(
        switch (new String(command, UTF_8)) {
          case "add" -> ++count;
          case "get" -> count;
          case "nothing" -> "";
          case "time" -> context.timestampMicros() / 1_000_000;
          case "throw" -> throw new IllegalStateException("a secret");
          case "divide" -> count / (count - count);
          case "random reply" -> Math.random();
          case "random state" -> (count = Double.doubleToLongBits(Math.random())) == -1;
          case "hide" -> ++notInSnapshot;
          case "which way" -> context.isOrdered();
          case "count if ordered" -> (count += context.isOrdered() ? 1 : 0) < 0;
          default -> "unknown";
        });
  }

  @Override
  public byte[] executeUnordered(byte[] command, MessageContext context) {
    return executeOrdered(command, context);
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
}
