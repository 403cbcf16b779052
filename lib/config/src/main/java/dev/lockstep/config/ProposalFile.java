package dev.lockstep.config;

import dev.lockstep.crypto.NoteKey;
import dev.lockstep.protocol.bytes.CodecLimits;
import dev.lockstep.protocol.bytes.DecodeException;
import dev.lockstep.protocol.bytes.Decoder;
import dev.lockstep.protocol.bytes.Encoder;
import dev.lockstep.protocol.view.CertifiedView;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** What the files of a {@link ViewProposal} and a {@link CommandProposal} have in common. */
@NullMarked
final class ProposalFile {
  /** Keeps the file below 1 MiB. A manager who is further behind needs the file {@code views}. */
  private static final int MAX_VIEW_BYTES = 400 << 10;

  private ProposalFile() {}

  /** Opens a proposal that has this key, and that belongs to the cluster's generation. */
  static Section open(Path file, ClusterConfig cluster, String key) throws IOException {
    if (!Section.isKeyOf(file, key)) {
      throw new ConfigException(file + " is not a proposal; the option --propose FILE writes one");
    }
    Section top = Section.read(file);
    if (!top.unwrapped("group").equals(NoteKey.prefix(cluster.domains().now()))) {
      throw new ConfigException(file + " is for another group, or for it before a restore");
    }
    return top;
  }

  static Decoder decoder(Section top, String key) throws IOException {
    return new Decoder(bytes(top, key), CodecLimits.DEFAULTS);
  }

  static byte[] bytes(Section top, String key) throws IOException {
    return top.parsed(key, text -> Base64.getDecoder().decode(Section.unwrap(text)));
  }

  static List<CertifiedView> views(Path file, Section top) throws IOException {
    Decoder in = decoder(top, "views");
    List<CertifiedView> views = new ArrayList<>();
    try {
      while (in.remaining() > 0) {
        views.add(CertifiedView.decode(in));
      }
    } catch (DecodeException e) {
      throw new ConfigException(file + ": views is damaged (" + e.getMessage() + ")", e);
    }
    return views;
  }

  static String line(String key, byte[] value) {
    return key + ": \"" + Base64.getEncoder().encodeToString(value) + "\"\n";
  }

  /** Writes or replaces the file. Its comments are short, so that wrapping in mail does no harm. */
  static void write(Path file, ClusterConfig cluster, String lines, List<CertifiedView> views)
      throws IOException {
    Deque<byte[]> newest = new ArrayDeque<>();
    int bytes = 0;
    for (int i = views.size() - 1; i >= 0 && bytes < MAX_VIEW_BYTES; i--) {
      Encoder view = new Encoder();
      views.get(i).encodeTo(view);
      newest.addFirst(view.toByteArray());
      bytes += view.length();
    }
    Encoder chain = new Encoder();
    newest.forEach(chain::raw);
    DurableFile.write(
        file,
        """
        # A proposed change of a Lockstep group.
        # 'lockstep view approve DIR' shows and signs it.
        group: "%s"
        %s%s\
        """
            .formatted(
                NoteKey.prefix(cluster.domains().now()),
                lines,
                line("views", chain.toByteArray())));
  }
}
