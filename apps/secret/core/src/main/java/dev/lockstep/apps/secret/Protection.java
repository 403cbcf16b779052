package dev.lockstep.apps.secret;

import dev.lockstep.services.command.ByteReader;
import dev.lockstep.services.command.ByteWriter;
import dev.lockstep.services.command.RefusedException;
import org.jspecify.annotations.NullMarked;

/**
 * How few members could read the present value of a secret. Logs and backups keep the shares of
 * earlier writes, also of refused ones, and the group cannot see whether two of them had the same
 * value. Only a writer can say that its value is new.
 *
 * <p>A threshold of 0 is unknown, because version 1 of the service kept no record.
 *
 * @param lowestThreshold since the last put, so this many members can read the value
 * @param assuredThreshold fewer members cannot read it, even if it is an earlier value
 * @param lowestEver among all writes to this name
 */
@NullMarked
public record Protection(
    SecretInfo info, int lowestThreshold, int assuredThreshold, int lowestEver) {
  /** Of a secret that version 1 of the service wrote last, or of a name without any write. */
  static Protection unrecorded(SecretInfo info) {
    int known =
        info.version() == 0 ? Integer.MAX_VALUE : info.version() == 1 ? info.threshold() : 0;
    return new Protection(info, info.threshold(), known, known);
  }

  Protection afterReshare(SecretInfo after) {
    int threshold = after.threshold();
    return new Protection(
        after,
        Math.min(lowestThreshold, threshold),
        Math.min(assuredThreshold, threshold),
        Math.min(lowestEver, threshold));
  }

  Protection afterPut(SecretInfo after, boolean isNewValue) {
    int threshold = after.threshold();
    int ever = Math.min(lowestEver, threshold);
    return new Protection(after, threshold, isNewValue ? threshold : ever, ever);
  }

  /** Whether it is certain that so many members cannot read the value together. */
  public boolean withstands(int members) {
    return assuredThreshold > members;
  }

  /** Writes all but the secret's own record. */
  ByteWriter writeTo(ByteWriter out) {
    return out.i32(lowestThreshold).i32(assuredThreshold).i32(lowestEver);
  }

  static Protection read(SecretInfo info, ByteReader in) throws RefusedException {
    return new Protection(info, in.i32(), in.i32(), in.i32());
  }
}
