package dev.lockstep.storage.rolling;

import java.io.IOException;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * An {@link Index} cannot read its own files. It offers none of its images any more, and must be
 * cleared.
 */
@NullMarked
public final class DamagedIndexException extends IOException {
  /** The message names the file, as far as it is known. */
  public DamagedIndexException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }
}
