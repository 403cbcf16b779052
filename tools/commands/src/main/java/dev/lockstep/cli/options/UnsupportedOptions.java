package dev.lockstep.cli.options;

import java.util.Set;
import org.jspecify.annotations.NullMarked;

/** A command that inherits options which it always refuses. Its help leaves them out. */
@NullMarked
public interface UnsupportedOptions {
  /** Their names, such as {@code --ledger}. */
  Set<String> unsupportedOptions();
}
