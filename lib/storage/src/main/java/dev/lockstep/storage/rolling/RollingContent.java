package dev.lockstep.storage.rolling;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import org.jspecify.annotations.NullMarked;

/** Reads the content of a checkpoint as a stream, without a store. */
@NullMarked
public final class RollingContent {
  private RollingContent() {}

  /** Whether this content is a rolling checkpoint. Reads its first bytes. */
  public static boolean isRolling(InputStream content) throws IOException {
    return Arrays.equals(content.readNBytes(Front.MAGIC.length), Front.MAGIC);
  }

  /** What the service itself wrote: a part of a rolling checkpoint, and all of any other. */
  public static InputStream ownSnapshot(InputStream content) throws IOException {
    InputStream in = new BufferedInputStream(content);
    in.mark(Front.MAGIC.length);
    boolean rolling = isRolling(in);
    in.reset();
    return rolling ? Front.ownSnapshot(in) : in;
  }
}
