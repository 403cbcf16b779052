package dev.lockstep.cli.kv;

import dev.lockstep.cli.CommandFailure;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * One pass of {@code export} over the state. A pass takes many calls, so it shows the state of one
 * moment only if a second pass finds the same records.
 */
@NullMarked
final class StateReading {
  private final @Nullable ExportFile file;
  private final MessageDigest digest;
  private boolean isOneCall;

  /** A pass without a file is only compared. */
  StateReading(@Nullable ExportFile file) {
    this.file = file;
    try {
      digest = MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JDK has SHA-256", e);
    }
  }

  /** The pass has this many steps, each of which ends with {@link #advance}. */
  void expect(long steps) {
    if (file != null) {
      file.expect(steps);
    }
  }

  void advance() {
    if (file != null) {
      file.advance();
    }
  }

  /** Adds a record, given as its JSON fields. */
  void add(Map<String, Object> fields) throws IOException {
    fields.forEach((name, value) -> {
      note(name);
      note(value);
    });
    if (file != null) {
      file.write(fields);
    }
  }

  /** Adds something to compare that the file does not hold. */
  void note(Object fact) {
    String text = fact.toString();
    digest.update((text.length() + ":" + text).getBytes(StandardCharsets.UTF_8));
  }

  /** Says that one reply held the whole state, so no second pass is needed. */
  void markAsOneCall() {
    isOneCall = true;
  }

  boolean isOneCall() {
    return isOneCall;
  }

  void requireSameAs(StateReading second) {
    if (!MessageDigest.isEqual(digest.digest(), second.digest.digest())) {
      throw new CommandFailure(
          "The data changed during the export, so no file was written. Pause the writers, or give --allow-changes for a file that mixes several moments");
    }
  }
}
