package dev.lockstep.gate;

import org.jspecify.annotations.NullMarked;

/**
 * A line of source code.
 *
 * @param line 0 if the class was compiled without line numbers
 */
@NullMarked
record Site(String file, int line) {
  @Override
  public String toString() {
    return line == 0 ? file : file + ":" + line;
  }
}
