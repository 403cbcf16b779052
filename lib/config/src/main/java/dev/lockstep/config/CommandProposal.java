package dev.lockstep.config;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.bytes.Encoder;
import dev.lockstep.protocol.ledger.ProvenViews;
import dev.lockstep.protocol.view.CertifiedView;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * A managers' command of a service on its way from manager to manager, as a file.
 *
 * @param statement what the managers sign
 * @param approval the signatures so far, in the form of {@link ManagerApprovals}; not checked
 * @param views not trusted until {@link #proven} has checked them
 */
@NullMarked
public record CommandProposal(
    ClusterConfig cluster, Bytes statement, Bytes approval, List<CertifiedView> views) {
  private static final String KEY = "statement";

  /** Whether the file proposes a command, and not a view change. */
  public static boolean isIn(Path file) throws IOException {
    return Section.isKeyOf(file, KEY);
  }

  /**
   * Reads a proposal for this cluster.
   *
   * @throws IOException with one sentence that names the file and what is wrong
   */
  public static CommandProposal read(Path file, ClusterConfig cluster) throws IOException {
    Section top = ProposalFile.open(file, cluster, KEY);
    CommandProposal read =
        new CommandProposal(
            cluster,
            new Bytes(ProposalFile.bytes(top, KEY)),
            new Bytes(ProposalFile.bytes(top, "approval")),
            ProposalFile.views(file, top));
    top.end();
    return read;
  }

  /** Writes or replaces the file. */
  public void write(Path file) throws IOException {
    ProposalFile.write(
        file,
        cluster,
        ProposalFile.line(KEY, statement.array()) + ProposalFile.line("approval", approval.array()),
        views);
  }

  /** The views that were proved before, and those of the file that follow from them. */
  public ProvenViews proven(List<CertifiedView> known) {
    return ViewProofs.of(cluster).extend(known).extend(views);
  }

  /** Names the statement and the group, as 64 hex digits. */
  public String hash() {
    Digest hash =
        new Encoder()
            .label("LOCKSTEP-COMMAND")
            .digest(cluster.domains().now())
            .bytes(statement)
            .hash();
    return HexFormat.of().formatHex(new Encoder().digest(hash).toByteArray());
  }
}
