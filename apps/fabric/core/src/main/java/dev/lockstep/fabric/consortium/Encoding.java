package dev.lockstep.fabric.consortium;

import com.google.protobuf.ByteString;
import dev.lockstep.crypto.ClientKey;
import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.view.Organisation.Authority;
import dev.lockstep.protocol.view.View;
import dev.lockstep.services.command.ByteReader;
import dev.lockstep.services.command.ByteWriter;
import dev.lockstep.services.command.RefusedException;
import dev.lockstep.services.command.Status;
import org.hyperledger.fabric.protos.common.BlockHeader;
import org.jspecify.annotations.NullMarked;

/** Encodings that proposals and the directory share. */
@NullMarked
final class Encoding {
  static final int MAX_NAME_BYTES = 512;
  static final int MAX_KEY_BYTES = 512;
  private static final int HASH_BYTES = 32;

  private Encoding() {}

  static RefusedException malformed(String reason) {
    return new RefusedException(Status.MALFORMED, reason);
  }

  static <T extends Enum<T>> T constant(ByteReader in, T[] values) throws RefusedException {
    int ordinal = in.u8();
    if (ordinal >= values.length) {
      throw malformed("The constant " + ordinal + " is unknown.");
    }
    return values[ordinal];
  }

  static void write(ByteWriter out, BlockHeader header) {
    out.i64(header.getNumber())
        .bytes(header.getPreviousHash().toByteArray())
        .bytes(header.getDataHash().toByteArray());
  }

  static BlockHeader header(ByteReader in) throws RefusedException {
    return BlockHeader.newBuilder()
        .setNumber(in.i64())
        .setPreviousHash(ByteString.copyFrom(in.bytes(HASH_BYTES)))
        .setDataHash(ByteString.copyFrom(in.bytes(HASH_BYTES)))
        .build();
  }

  static void write(ByteWriter out, View.Member member) {
    out.i32(member.replica()).bytes(member.key().array()).bytes(member.address().array());
  }

  static View.Member member(ByteReader in) throws RefusedException {
    int id = in.i32();
    if (id < 0) {
      throw malformed("A node's id is negative.");
    }
    return new View.Member(
        id, 1, new Bytes(in.bytes(MAX_KEY_BYTES)), new Bytes(in.bytes(MAX_KEY_BYTES)));
  }

  static void write(ByteWriter out, Authority authority) {
    out.bytes(authority.key().array()).i64(authority.endMicros());
  }

  static Authority authority(ByteReader in) throws RefusedException {
    Bytes key = new Bytes(in.bytes(MAX_KEY_BYTES));
    if (ClientKey.ofEncoded(key).isEmpty()) {
      throw malformed("A client authority has no P-256 key.");
    }
    return new Authority(key, in.i64());
  }
}
