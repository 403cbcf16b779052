package dev.lockstep.apps.contract;

import dev.lockstep.services.command.ByteReader;
import dev.lockstep.services.command.ByteWriter;
import dev.lockstep.services.command.RefusedException;
import org.jspecify.annotations.NullMarked;

/** A stored module, with the number by which contracts name it. */
@NullMarked
public record CodeInfo(long id, String hash, int bytes) {
  ByteWriter writeTo(ByteWriter out) {
    return out.i64(id).text(hash).i32(bytes);
  }

  static CodeInfo read(ByteReader in) throws RefusedException {
    return new CodeInfo(in.i64(), in.string(ContractService.MAX_NAME_BYTES), in.i32());
  }
}
