package dev.lockstep.cli.access;

import dev.lockstep.cli.Json;
import dev.lockstep.cli.ManagerCommand;
import dev.lockstep.cli.Text;
import dev.lockstep.cli.managers.CommandProposals;
import dev.lockstep.cli.view.ViewDifference;
import dev.lockstep.client.GroupGovernance;
import dev.lockstep.config.ClusterConfig;
import dev.lockstep.config.GroupProposal;
import dev.lockstep.config.ManagerApprovals;
import dev.lockstep.config.ViewProposal;
import dev.lockstep.crypto.ManagerKey;
import dev.lockstep.launch.GroupSession;
import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.message.Statements;
import dev.lockstep.protocol.view.Signed;
import dev.lockstep.protocol.view.View;
import dev.lockstep.protocol.view.ViewChange;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/** A proposal in the group, as this release understands its bytes. Nothing in them is trusted. */
@NullMarked
final class KeptProposal {
  private final GroupSession group;
  private final ClusterConfig cluster;
  private final View view;
  private GroupProposal kept;

  KeptProposal(GroupSession group, GroupProposal kept) {
    this.group = group;
    this.kept = kept;
    cluster = group.directory().cluster();
    view = group.manager().view();
  }

  /** All that the group has. */
  static List<KeptProposal> all(GroupSession group) {
    return new GroupGovernance(group.proxy())
        .proposals().stream().map(each -> new KeptProposal(group, each)).toList();
  }

  long number() {
    return kept.number();
  }

  /** Whether it is a command that enough managers have approved, which stays on record. */
  boolean isRecord() {
    return kept.isCommand() && kept.isApproved();
  }

  boolean isApproved() {
    return kept.isApproved();
  }

  private ManagerCommand command() {
    try {
      return CommandProposals.command(cluster, kept.body().array())
          .orElseThrow(
              () -> new IllegalArgumentException("it is damaged, or a newer release has made it"));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private ViewChange change() {
    return Objects.requireNonNull(ViewChange.Request.decodeOrNull(kept.body())).change();
  }

  /**
   * All that it does.
   *
   * @throws IllegalArgumentException with one sentence if it cannot be approved
   */
  List<String> describe() {
    List<String> lines =
        kept.isCommand()
            ? command().describe()
            : ViewDifference.of(
                cluster,
                new ViewProposal(cluster, change(), List.of(), List.of())
                    .base(group.manager().chain()),
                change());
    return lines.stream().map(Text::printable).toList();
  }

  /** The same without the parts of the view that stay, or why it cannot be approved. */
  List<String> summary() {
    try {
      return describe().stream().filter(line -> kept.isCommand() || !line.startsWith(" ")).toList();
    } catch (IllegalArgumentException e) {
      return List.of("cannot be approved: " + Text.printable(String.valueOf(e.getMessage())));
    }
  }

  String title() {
    return "Proposal %d%s, made at %s%s:"
        .formatted(
            kept.number(),
            kept.organisation().isEmpty() ? "" : " of " + kept.organisation(),
            AccessText.time(kept.timeMicros()),
            isRecord()
                ? ""
                : ", open until " + AccessText.time(kept.timeMicros() + GroupProposal.OPEN_MICROS));
  }

  String approvals() {
    long counted =
        kept.signatures().stream()
            .filter(each -> view.managers().keys().contains(each.key()))
            .count();
    return (isRecord() ? "Approved" : "Approvals: " + counted + " of " + view.managers().needed())
        + kept.signatures().stream()
            .map(each ->
                "; "
                    + AccessText.manager(view, each.key())
                    + " at "
                    + AccessText.time(each.timeMicros()))
            .collect(Collectors.joining())
        + ".";
  }

  Map<String, Object> fields() {
    return Json.fields(
        "number",
        kept.number(),
        "organisation",
        kept.organisation(),
        "made",
        AccessText.time(kept.timeMicros()),
        "changes",
        summary(),
        "approved",
        kept.isApproved(),
        "approvals",
        kept.signatures().stream()
            .map(each ->
                Json.fields(
                    "by",
                    AccessText.manager(view, each.key()),
                    "at",
                    AccessText.time(each.timeMicros())))
            .toList());
  }

  /** Whether the key is a manager's now, or after the change. */
  boolean takes(ManagerKey key) {
    return view.managers().keys().contains(key.publicKey())
        || (!kept.isCommand() && change().managers().keys().contains(key.publicKey()));
  }

  /** Gives the group this key's signature. */
  void approve(ManagerKey key) {
    if (!isRecord()) {
      Bytes signature =
          kept.isCommand()
              ? new ManagerApprovals(cluster, view).sign(kept.body().array(), key)
              : key.signer().sign(Statements.viewChange(cluster.domains().now(), change().hash()));
      kept = new GroupGovernance(group.proxy()).approve(kept.number(), key.publicKey(), signature);
    }
  }

  /** Has the group do what enough managers have approved. */
  void carryOut() throws IOException, InterruptedException {
    if (kept.isCommand()) {
      Map<Bytes, Bytes> byKey = new HashMap<>();
      kept.signatures().forEach(each -> byKey.put(each.key(), each.bytes()));
      command()
          .submit(
              group.proxy(), new ManagerApprovals(cluster, view).merge(kept.body().array(), byKey));
    } else {
      List<Signed> heirs = signed(change().managers());
      group.submit(
          new ViewProposal(cluster, change(), signed(view.managers()), List.of(), heirs),
          List.of());
    }
  }

  private List<Signed> signed(View.Managers signers) {
    return kept.signatures().stream()
        .filter(each -> signers.keys().contains(each.key()))
        .map(each -> new Signed(signers.keys().indexOf(each.key()), each.bytes()))
        .toList();
  }
}
