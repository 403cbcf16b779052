package dev.lockstep.apps.etcd.store;

import dev.lockstep.services.command.SnapshotOutput;
import java.io.IOException;
import org.jspecify.annotations.NullMarked;

/** A captured part of the state, which another thread may write. */
@NullMarked
interface StorePart {
  void writeTo(SnapshotOutput out) throws IOException;
}
