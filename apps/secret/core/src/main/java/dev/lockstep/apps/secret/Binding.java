package dev.lockstep.apps.secret;

import dev.lockstep.services.command.ByteWriter;
import java.util.UUID;
import org.jspecify.annotations.NullMarked;

/**
 * What every ciphertext of a secret is bound to. A client that copies another's shares into an
 * entry of its own is that entry's writer, so no replica can decrypt them there.
 */
@NullMarked
final class Binding {
  private final byte[] fields;

  Binding(byte[] cluster, String name, long version, UUID writer) {
    fields = new ByteWriter().bytes(cluster).text(name).i64(version).client(writer).toByteArray();
  }

  byte[] value() {
    return labelled("value", 0);
  }

  /** A share as the writer encrypts it for a replica. */
  byte[] stored(int replica) {
    return labelled("stored share", replica);
  }

  /** A share as that replica encrypts it for a reader. */
  byte[] released(int replica) {
    return labelled("released share", replica);
  }

  private byte[] labelled(String purpose, int replica) {
    return new ByteWriter()
        .text("lockstep secret 1: " + purpose)
        .bytes(fields)
        .i32(replica)
        .toByteArray();
  }
}
