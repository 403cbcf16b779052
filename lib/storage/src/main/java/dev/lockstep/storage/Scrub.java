package dev.lockstep.storage;

import java.io.IOException;
import java.nio.file.Path;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.NullMarked;

/** Paces a background check of stored data, and hears what it finds. */
@NullMarked
public interface Scrub {
  /**
   * Waits as long as reading this much may take.
   *
   * @throws IOException to end the check
   */
  void pause(long bytes) throws IOException;

  /**
   * A file is damaged, missing or unreadable.
   *
   * @param persists false once the file is repaired or no longer needed; any thread
   */
  void onDamage(Path file, BooleanSupplier persists);
}
