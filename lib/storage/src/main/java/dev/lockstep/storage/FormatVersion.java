package dev.lockstep.storage;

import org.jspecify.annotations.NullMarked;

/** Refuses files of an unknown version, which must never be taken for damaged ones. */
@NullMarked
final class FormatVersion {
  private FormatVersion() {}

  static void check(String what, int found, int known) throws LogException {
    check(what, found, known, known);
  }

  static void check(String what, int found, int oldest, int newest) throws LogException {
    if (found < oldest || found > newest) {
      throw new LogException(
          what
              + " has format version "
              + found
              + ", but this program reads version "
              + (oldest == newest ? "" : oldest + " to ")
              + newest
              + "; start the release of Lockstep that wrote it");
    }
  }
}
