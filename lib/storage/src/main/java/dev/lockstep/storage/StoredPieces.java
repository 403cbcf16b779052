package dev.lockstep.storage;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.bytes.Digest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Finds a piece by its digest in a data directory, whatever state the replica is in. One thread at
 * a time.
 */
@NullMarked
public final class StoredPieces {
  private final CheckpointStore store;

  /** Without their heads, which may be large. */
  private final Map<Long, CheckpointManifest> manifests = new HashMap<>();

  /** Only reads. */
  public StoredPieces(Path directory, Digest cluster) {
    store = new CheckpointStore(Disk.SYSTEM, directory, cluster);
  }

  /** Null if there is no good copy. */
  public byte @Nullable [] find(Digest digest) throws IOException {
    byte[] piece = store.files().read(digest);
    List<Long> instances = store.instances();
    manifests.keySet().retainAll(instances);
    for (int i = 0; piece == null && i < instances.size(); i++) {
      CheckpointManifest manifest = manifest(instances.get(i));
      int index = manifest.pieces().indexOf(digest);
      if (index >= 0) {
        try (DiskFile file =
            new LenientFile(store.disk().openReadOnly(store.path(manifest.instance())))) {
          piece = CheckpointFile.readPiece(file, manifest, index);
        }
      }
    }
    return piece;
  }

  /** It names only the pieces that are in the checkpoint's own file. */
  private CheckpointManifest manifest(long instance) throws IOException {
    CheckpointManifest known = manifests.get(instance);
    if (known == null) {
      try (CheckpointReader checkpoint = store.open(instance)) {
        known =
            checkpoint == null || checkpoint.isShared()
                ? new CheckpointManifest(instance, Bytes.EMPTY, 0, List.of())
                : new CheckpointManifest(
                    instance,
                    Bytes.EMPTY,
                    checkpoint.manifest().totalBytes(),
                    checkpoint.manifest().pieces(),
                    checkpoint.manifest().pieceSize());
      }
      manifests.put(instance, known);
    }
    return known;
  }
}
