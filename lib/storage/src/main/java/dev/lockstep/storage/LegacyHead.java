package dev.lockstep.storage;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.bytes.CodecLimits;
import dev.lockstep.protocol.bytes.DecodeException;
import dev.lockstep.protocol.bytes.Decoder;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.bytes.Encoder;
import java.util.Arrays;
import org.jspecify.annotations.NullMarked;

/**
 * Converts the head of a checkpoint of release 7ce7ce7 while it is read; the file stays unchanged.
 * Such a head has version 1 of the session table, and no checkpoint schedule. The result has the
 * bytes that this release computes for the same instance, so replicas can compare the two.
 */
@NullMarked
final class LegacyHead {
  private static final int MOST = CheckpointManifest.HEAD_BYTES_MOST;
  private static final int MOST_HEADERS = 1024;

  /** Version, last instance and ordered time of a session table. Version 2 adds the pace there. */
  private static final int BEFORE_PACE = 1 + 8 + 8;

  private LegacyHead() {}

  /** Returns any other manifest unchanged. */
  static CheckpointManifest convert(CheckpointManifest manifest) {
    byte[] head = manifest.head().array();
    try {
      Decoder in = new Decoder(head, CodecLimits.DEFAULTS);
      int stateBytes = in.i32();
      if (in.u8() != 1 || in.i64() != manifest.instance()) {
        return manifest;
      }
      in.list(MOST_HEADERS, Digest.BYTES, "headers", Decoder::digest);
      int table = in.position() + Integer.BYTES;
      int tableBytes = in.skipBytes(MOST, "sessions");
      int replies = in.position();
      in.skipBytes(MOST, "replies");
      if (tableBytes < BEFORE_PACE
          || head[table] != 1
          || in.position() != Integer.BYTES + stateBytes) {
        return manifest;
      }
      // Such a group does not count bytes between checkpoints, so its total is always 0.
      Bytes schedule = new Bytes(new Encoder().u8(1).i64(manifest.instance()).i64(0).toByteArray());
      int added = Long.BYTES + Integer.BYTES + schedule.length();
      Encoder out = new Encoder(head.length + added).i32(stateBytes + added);
      out.raw(Arrays.copyOfRange(head, Integer.BYTES, table - Integer.BYTES));
      out.i32(tableBytes + Long.BYTES).u8(2);
      out.raw(Arrays.copyOfRange(head, table + 1, table + BEFORE_PACE)).i64(0);
      out.raw(Arrays.copyOfRange(head, table + BEFORE_PACE, replies));
      out.bytes(schedule).raw(Arrays.copyOfRange(head, replies, head.length));
      return new CheckpointManifest(
          manifest.instance(),
          new Bytes(out.toByteArray()),
          manifest.totalBytes(),
          manifest.pieces());
    } catch (DecodeException e) {
      return manifest; // The protocol refuses it, and says why.
    }
  }
}
