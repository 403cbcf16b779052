package dev.lockstep.simulator.disk;

import java.io.IOException;
import org.jspecify.annotations.NullMarked;

/** Gives one program's calls their time, and lets them fail. */
@NullMarked
public interface Device {
  /** When the calling thread gets to its next change, in virtual time. Throws if that fails. */
  long beforeChange() throws IOException;

  /** When a sync that the calling thread begins now is done. Throws if it fails. */
  long beforeSync() throws IOException;

  long usableBytes();
}
