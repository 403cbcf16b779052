package dev.lockstep.config;

import dev.lockstep.crypto.ClusterVerifier;
import dev.lockstep.crypto.ManagerKey;
import dev.lockstep.crypto.NoteKey;
import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.bytes.DecodeException;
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
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * A view change on its way from manager to manager, as a file. The file also carries the newest
 * certified views, so that a manager can approve it without a connection to the group.
 *
 * @param approvals one for each manager at most, ascending by position
 * @param views not trusted until {@link #base} has checked them
 * @param heirs signatures of new managers, by their positions in the change. They show that the
 *     keys are at hand, and do not count as approvals
 */
@NullMarked
public record ViewProposal(
    ClusterConfig cluster,
    ViewChange change,
    List<Signed> approvals,
    List<CertifiedView> views,
    List<Signed> heirs) {
  /** Without signatures of new managers. */
  public ViewProposal(
      ClusterConfig cluster, ViewChange change, List<Signed> approvals, List<CertifiedView> views) {
    this(cluster, change, approvals, views, List.of());
  }

  /**
   * Reads a proposal for this cluster.
   *
   * @throws IOException with one sentence that names the file and what is wrong
   */
  public static ViewProposal read(Path file, ClusterConfig cluster) throws IOException {
    Section top = ProposalFile.open(file, cluster, "change");
    ViewChange.Request request =
        ViewChange.Request.decodeOrNull(new Bytes(ProposalFile.bytes(top, "change")));
    if (request == null) {
      throw new ConfigException(file + ": change is damaged, or was written by a newer release");
    }
    List<CertifiedView> views = ProposalFile.views(file, top);
    List<Signed> heirs;
    try {
      heirs =
          top.has("heirs")
              ? ProposalFile.decoder(top, "heirs")
                  .list(
                      request.change().managers().keys().size(),
                      2 * Integer.BYTES,
                      "heirs",
                      in -> new Signed(in.i32(), in.bytes(NoteKey.SIGNATURE_BYTES, "signature")))
              : List.of();
    } catch (DecodeException e) {
      throw new ConfigException(file + ": heirs is damaged (" + e.getMessage() + ")", e);
    }
    top.end();
    return new ViewProposal(cluster, request.change(), request.approvals(), views, heirs);
  }

  /** Writes or replaces the file. */
  public void write(Path file) throws IOException {
    Encoder signed = new Encoder().i32(heirs.size());
    heirs.forEach(each -> signed.i32(each.by()).bytes(each.signature()));
    ProposalFile.write(
        file,
        cluster,
        ProposalFile.line(
                "change", new ViewChange.Request(change, approvals, List.of()).encode().array())
            + (heirs.isEmpty() ? "" : ProposalFile.line("heirs", signed.toByteArray())),
        views);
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
    return new ViewProposal(cluster, change, valid(base.managers(), approvals, more), views, heirs);
  }

  /** The same with these signatures of new managers too. Only valid ones are kept. */
  public ViewProposal withHeirs(List<Signed> more) {
    return new ViewProposal(
        cluster, change, approvals, views, valid(change.managers(), heirs, more));
  }

  /** The same, signed with each key that is a manager's before or after the change. */
  public ViewProposal signedWith(View base, List<ManagerKey> keys) {
    List<ManagerKey> newKeys =
        keys.stream().filter(key -> !base.managers().keys().contains(key.publicKey())).toList();
    return withApprovals(base, sign(base, keys)).withHeirs(sign(change.managers(), newKeys));
  }

  private List<Signed> valid(View.Managers signers, List<Signed> some, List<Signed> more) {
    ClusterVerifier verifier = cluster.verifier();
    List<Bytes> managers = signers.keys();
    Map<Integer, Signed> valid = new TreeMap<>();
    Stream.concat(some.stream(), more.stream())
        .filter(each -> each.by() >= 0 && each.by() < managers.size())
        .filter(each -> verifier.key(managers.get(each.by()), statement(), each.signature()))
        .forEach(each -> valid.put(each.by(), each));
    return List.copyOf(valid.values());
  }

  /**
   * Refuses a change after which those who signed it could not approve the next one. The owner of a
   * joining member counts as a signer, because its replica signs that it is ready.
   *
   * @throws IllegalArgumentException with one sentence
   */
  public void requireNoLockOut(View base) {
    List<Bytes> before = base.managers().keys();
    List<Bytes> after = change.managers().keys();
    Set<Bytes> signers = new HashSet<>();
    valid(base.managers(), approvals, List.of())
        .forEach(each -> signers.add(before.get(each.by())));
    valid(change.managers(), heirs, List.of()).forEach(each -> signers.add(after.get(each.by())));
    if (!Owner.keysOf(base).isEmpty() && after.size() == change.members().size()) {
      IntStream.range(0, after.size())
          .filter(at ->
              !base.contains(change.members().get(at).replica()) && !before.contains(after.get(at)))
          .forEach(at -> signers.add(after.get(at)));
    }
    signers.retainAll(after);
    Rule.require(
        signers.size() >= change.managers().needed(),
        ("those who approved it could not approve the next change, which would need %d of the new managers;"
                + " only %d of them have signed. Have more of them approve it")
            .formatted(change.managers().needed(), signers.size()));
  }

  /** Signs with each key that is a manager's in the view. */
  public List<Signed> sign(View base, List<ManagerKey> keys) {
    return sign(base.managers(), keys);
  }

  private List<Signed> sign(View.Managers signers, List<ManagerKey> keys) {
    List<Bytes> managers = signers.keys();
    return keys.stream()
        .filter(key -> managers.contains(key.publicKey()))
        .map(key -> new Signed(managers.indexOf(key.publicKey()), key.signer().sign(statement())))
        .toList();
  }

  private byte[] statement() {
    return Statements.viewChange(cluster.domains().now(), change.hash());
  }
}
