package dev.lockstep.replica;

import dev.lockstep.config.VoteFiles;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.storage.ReplicaLog;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;

/** Makes the vote files of the replicas that {@code ClusterDirectory.create} writes. */
@NullMarked
public final class DiskVoteFiles implements VoteFiles {
  @Override
  public void create(Path data, Digest configuration, int replica) throws IOException {
    ReplicaLog.create(data, configuration, replica);
  }
}
