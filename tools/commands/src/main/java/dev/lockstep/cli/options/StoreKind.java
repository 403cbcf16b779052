package dev.lockstep.cli.options;

import org.jspecify.annotations.NullMarked;

/** The values of {@code --store}. */
@NullMarked
public enum StoreKind {
  HEAP,
  DISK;
}
