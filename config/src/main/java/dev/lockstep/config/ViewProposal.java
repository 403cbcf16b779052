package dev.lockstep.config;

import dev.lockstep.crypto.ClusterVerifier;
import dev.lockstep.crypto.ManagerKey;
import dev.lockstep.crypto.NoteKey;
import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.bytes.CodecLimits;
import dev.lockstep.protocol.bytes.DecodeException;
import dev.lockstep.protocol.bytes.Decoder;
import dev.lockstep.protocol.bytes.Encoder;
import dev.lockstep.protocol.ledger.ProvenViews;
import dev.lockstep.protocol.message.Statements;
import dev.lockstep.protocol.rules.ViewChangeRule;
import dev.lockstep.protocol.view.CertifiedView;
import dev.lockstep.protocol.view.Signed;
import dev.lockstep.protocol.view.View;
import dev.lockstep.protocol.view.ViewChange;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Deque;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntPredicate;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * A view change on its way from manager to manager, as a file. The file also carries the newest
 * certified views, so that a manager can approve it without a connection to the group.
 *
 * @param approvals one for each manager at most, ascending by position
 * @param views not trusted until {@link #base} has checked them
 */
@NullMarked
public record ViewProposal(
    ClusterConfig cluster, ViewChange change, List<Signed> approvals, List<CertifiedView> views) {
  /** Keeps the file below 1 MiB. A manager who is further behind needs the file {@code views}. */
  private static final int MAX_VIEW_BYTES = 400 << 10;

  /**
   * Reads a proposal for this cluster.
   *
   * @throws IOException with one sentence that names the file and what is wrong
   */
  public static ViewProposal read(Path file, ClusterConfig cluster) throws IOException {
    Section top = Section.read(file);
    if (!top.has("change")) {
      throw new ConfigException(file + " is not a proposal; 'view ... --propose FILE' writes one");
    }
    if (!top.string("group").equals(NoteKey.prefix(cluster.domains().now()))) {
      throw new ConfigException(file + " is for another group, or for it before a restore");
    }
    ViewChange.Request request =
        ViewChange.Request.decodeOrNull(
            new Bytes(top.parsed("change", Base64.getDecoder()::decode)));
    Decoder in =
        new Decoder(top.parsed("views", Base64.getDecoder()::decode), CodecLimits.DEFAULTS);
    top.end();
    if (request == null) {
      throw new ConfigException(file + ": change is damaged, or was written by a newer release");
    }
    List<CertifiedView> views = new ArrayList<>();
    try {
      while (in.remaining() > 0) {
        views.add(CertifiedView.decode(in));
      }
    } catch (DecodeException e) {
      throw new ConfigException(file + ": views is damaged (" + e.getMessage() + ")", e);
    }
    return new ViewProposal(cluster, request.change(), request.approvals(), views);
  }

  /** Writes or replaces the file. */
  public void write(Path file) throws IOException {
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
    Base64.Encoder base64 = Base64.getEncoder();
    DurableFile.write(
        file,
        """
        # A proposed change of a Lockstep group. 'lockstep view DIR approve' shows and signs it.
        group: "%s"
        change: "%s"
        views: "%s"
        """
            .formatted(
                NoteKey.prefix(cluster.domains().now()),
                base64.encodeToString(
                    new ViewChange.Request(change, approvals, List.of()).encode().array()),
                base64.encodeToString(chain.toByteArray())));
  }

  /**
   * Proves the view that is to be changed, and checks the change against it.
   *
   * @param known the views that were proved here before
   * @throws IllegalArgumentException with one sentence if the group would refuse the change
   */
  public View base(List<CertifiedView> known) {
    ProvenViews proven = proven(known);
    View base = proven.newest();
    Rule.require(
        change.base() <= base.id(),
        "it was made for view %d, which does not follow from the views known here"
            .formatted(change.base()));
    IntPredicate hasBeen =
        id ->
            proven.first().contains(id)
                || proven.chain().stream().anyMatch(each -> each.view().anyOrNull(id) != null);
    String refusal =
        ViewChangeRule.STANDARD.refusalOrNull(
            change,
            new ViewChangeRule.Case(
                base, base.firstInstance(), base.managers().needed(), any -> true, hasBeen));
    Rule.require(refusal == null, String.valueOf(refusal));
    ViewRules.check(base, change);
    change.learners().stream()
        .filter(learner -> base.anyOrNull(learner.replica()) == null)
        .forEach(Contact::decode);
    return base;
  }

  /** The views that were proved before, and those of the file that follow from them. */
  public ProvenViews proven(List<CertifiedView> known) {
    return ViewProofs.of(cluster).extend(known).extend(views);
  }

  /** The hash that an approval signs, as 64 hex digits. */
  public String hash() {
    return HexFormat.of().formatHex(new Encoder().digest(change.hash()).toByteArray());
  }

  /** The same with these approvals too. Only valid ones of the view's managers are kept. */
  public ViewProposal withApprovals(View base, List<Signed> more) {
    ClusterVerifier verifier = cluster.verifier();
    List<Bytes> managers = base.managers().keys();
    Map<Integer, Signed> valid = new TreeMap<>();
    Stream.concat(approvals.stream(), more.stream())
        .filter(each -> each.by() >= 0 && each.by() < managers.size())
        .filter(each -> verifier.key(managers.get(each.by()), statement(), each.signature()))
        .forEach(each -> valid.put(each.by(), each));
    return new ViewProposal(cluster, change, List.copyOf(valid.values()), views);
  }

  /** Signs with each key that is a manager's in the view. */
  public List<Signed> sign(View base, List<ManagerKey> keys) {
    List<Bytes> managers = base.managers().keys();
    return keys.stream()
        .filter(key -> managers.contains(key.publicKey()))
        .map(key -> new Signed(managers.indexOf(key.publicKey()), key.signer().sign(statement())))
        .toList();
  }

  private byte[] statement() {
    return Statements.viewChange(cluster.domains().now(), change.hash());
  }
}
