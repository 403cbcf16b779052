package dev.lockstep.apps.secret;

import dev.lockstep.services.command.ByteReader;
import dev.lockstep.services.command.ByteWriter;
import dev.lockstep.services.command.RefusedException;
import org.jspecify.annotations.NullMarked;

/**
 * How few members could read the present value of a secret. A reshare does not raise that number,
 * because logs and backups keep the earlier shares.
 *
 * @param lowestThreshold among the versions that have this value
 * @param isCertain false if version 1 of the service stored some of them, since it kept no record
 */
@NullMarked
public record Protection(SecretInfo info, int lowestThreshold, boolean isCertain) {
  /** Of a secret that version 1 of the service wrote last. */
  static Protection unrecorded(SecretInfo info) {
    return new Protection(info, info.threshold(), info.version() <= 1);
  }

  static Protection ofNewValue(SecretInfo info) {
    return new Protection(info, info.threshold(), true);
  }

  /** After a write that may have kept the value. */
  Protection sharedAgain(SecretInfo after) {
    return new Protection(after, Math.min(lowestThreshold, after.threshold()), isCertain);
  }

  /** Whether it is certain that so many members cannot read the value together. */
  public boolean withstands(int members) {
    return isCertain && lowestThreshold > members;
  }

  /** Writes all but the secret's own record. */
  ByteWriter writeTo(ByteWriter out) {
    return out.i32(lowestThreshold).flag(isCertain);
  }

  static Protection read(SecretInfo info, ByteReader in) throws RefusedException {
    return new Protection(info, in.i32(), in.flag());
  }
}
