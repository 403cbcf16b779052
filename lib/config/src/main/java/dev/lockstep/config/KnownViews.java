package dev.lockstep.config;

import dev.lockstep.protocol.bytes.CodecLimits;
import dev.lockstep.protocol.bytes.DecodeException;
import dev.lockstep.protocol.bytes.Decoder;
import dev.lockstep.protocol.bytes.Encoder;
import dev.lockstep.protocol.view.CertifiedView;
import dev.lockstep.protocol.view.View;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.UnaryOperator;

/**
 * The views that a group was seen to have after its first one: a file beside {@code cluster.yaml},
 * which every replica, and every client that follows the group, keeps up to date. So whoever starts
 * later finds the group, even if none of its first members is there any more. Public; each view is
 * proved by the one before it. Safe for any thread.
 */
public final class KnownViews {
  static final String FILE = "views";

  private static final int VERSION = 1;

  private static final int MOST = 1 << 16;

  private final Path fileOrNull;
  private volatile List<CertifiedView> chain;

  /** Drops from what the file holds the views that a restore discarded. */
  private final UnaryOperator<List<CertifiedView>> current;

  private KnownViews(
      Path fileOrNull, List<CertifiedView> chain, UnaryOperator<List<CertifiedView>> current) {
    this.fileOrNull = fileOrNull;
    this.current = current;
    this.chain = List.copyOf(chain);
  }

  /** These, and no file. */
  public static KnownViews of(List<CertifiedView> chain) {
    return new KnownViews(null, chain, UnaryOperator.identity());
  }

  /**
   * Those in a file, which need not be there yet.
   *
   * @throws IOException with one sentence that names the file
   */
  static KnownViews in(Path file, ClusterConfig cluster) throws IOException {
    UnaryOperator<List<CertifiedView>> current =
        cluster.restored().isEmpty()
            ? UnaryOperator.identity()
            : found -> ViewProofs.of(cluster).extend(found).chain();
    return new KnownViews(file, current.apply(read(file)), current);
  }

  /** All that the file in a cluster's folder holds, of whichever generation. Nothing is proved. */
  public static List<CertifiedView> unchecked(Path clusterFolder) throws IOException {
    return read(clusterFolder.resolve(FILE));
  }

  private static List<CertifiedView> read(Path file) throws IOException {
    try {
      Decoder in = new Decoder(Files.readAllBytes(file), CodecLimits.DEFAULTS);
      int version = in.u8();
      if (version != VERSION) {
        throw new ConfigException(
            file
                + " has format version "
                + version
                + ", but this release of Lockstep reads version "
                + VERSION
                + "; use the newer release that wrote it");
      }
      List<CertifiedView> read =
          in.list(MOST, CertifiedView.LEAST_BYTES, "views", CertifiedView::decode);
      in.end();
      return read;
    } catch (NoSuchFileException e) {
      return List.of();
    } catch (DecodeException e) {
      throw new ConfigException(
          file + " is not a valid file of views (" + e.getMessage() + "); it may be removed", e);
    }
  }

  /** Ascending, from the one after the first. */
  public List<CertifiedView> chain() {
    return chain;
  }

  /**
   * The last of them.
   *
   * @param first what the group was when it was made
   */
  public View newest(View first) {
    return chain.isEmpty() ? first : chain.get(chain.size() - 1).view();
  }

  /**
   * The group was seen to have these views by now. Who knows more of them wins, whoever wrote last.
   *
   * @throws IOException if the file cannot be written; then it stays as it was
   */
  public synchronized void update(List<CertifiedView> seen) throws IOException {
    if (seen.size() <= chain.size()) {
      return;
    }
    chain = List.copyOf(seen);
    if (fileOrNull != null && current.apply(read(fileOrNull)).size() < seen.size()) {
      write(seen);
    }
  }

  /**
   * Replaces the chain, also by a shorter one: for a restore.
   *
   * @throws IOException if the file cannot be written; then it stays as it was
   */
  public synchronized void replace(List<CertifiedView> restored) throws IOException {
    chain = List.copyOf(restored);
    if (fileOrNull != null && (!restored.isEmpty() || Files.exists(fileOrNull))) {
      write(restored);
    }
  }

  private void write(List<CertifiedView> seen) throws IOException {
    Encoder out = new Encoder(4096).u8(VERSION).i32(seen.size());
    seen.forEach(view -> view.encodeTo(out));
    DurableFile.write(fileOrNull, out.toByteArray());
  }
}
