package dev.lockstep.config;

import dev.lockstep.protocol.bytes.Digest;
import java.io.IOException;
import java.nio.file.Path;

/** Makes the vote file of a replica that is new: what it says is none of this module's business. */
@FunctionalInterface
public interface VoteFiles {
  /**
   * Returns when the file is on the disk itself.
   *
   * @param data the folder of the replica's data; made if it is missing
   * @param configuration {@link ClusterConfig#configurationDigest}
   */
  void create(Path data, Digest configuration, int replica) throws IOException;
}
