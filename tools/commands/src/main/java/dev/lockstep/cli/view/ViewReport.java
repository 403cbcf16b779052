package dev.lockstep.cli.view;

import dev.lockstep.cli.Json;
import dev.lockstep.cli.Text;
import dev.lockstep.cli.access.AccessText;
import dev.lockstep.cli.upgrade.Upgrades;
import dev.lockstep.config.ClusterConfig;
import dev.lockstep.config.Units;
import dev.lockstep.crypto.SigningPublicKey;
import dev.lockstep.launch.GroupSession;
import dev.lockstep.protocol.view.Approval;
import dev.lockstep.protocol.view.CertifiedView;
import dev.lockstep.protocol.view.LeasePolicy;
import dev.lockstep.protocol.view.Limits;
import dev.lockstep.protocol.view.Policy;
import dev.lockstep.protocol.view.View;
import dev.lockstep.protocol.view.ViewChange;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/** The output of {@code view show} and {@code view history}. */
@NullMarked
final class ViewReport {
  private ViewReport() {}

  static void show(GroupSession group, PrintWriter out, boolean json) throws IOException {
    View view = group.manager().view();
    if (json) {
      Json.print(out, summary(group, view));
      return;
    }
    out.printf(
        "View %d, from instance %d on: %d replicas, of which %d may be faulty.%n",
        view.id(), view.firstInstance(), view.size(), view.faults());
    Limits limits = view.limits();
    out.printf(
        "batch-bytes %s, clock-bound %s, request-timeout %s%n",
        Units.SIZE.format(limits.batchBytes()),
        Units.DURATION.format(limits.clockBoundMicros()),
        requestTimeout(limits));
    out.println("leader order " + view.leaderOrder());
    out.printf("a change needs %d of these managers:%n", view.managers().needed());
    ViewDifference.managers(ViewChange.of(view)).forEach(line -> out.println("  " + line));
    out.println(Upgrades.describe(view.rulesVersion()));
    if (view.hasLaterService()) {
      out.println("service version " + view.serviceVersion());
    }
    view.build().ifPresent(build -> out.println("service build " + build));
    if (!limits.policy().equals(Policy.DEFAULT)) {
      out.println("policy " + policy(limits.policy()));
    }
    if (LeasePolicy.of(view) > 0) {
      out.println("lease " + Units.DURATION.format(LeasePolicy.of(view)));
    }
    for (View.Member member : view.everybody().toList()) {
      ClusterConfig.Member contact = group.contact(member);
      out.printf(
          "  %-4d %s:%d  %s%n",
          member.replica(),
          contact.host(),
          contact.clientPort(),
          view.contains(member.replica())
              ? "member, weight " + member.weight()
              : group.manager().isReady(member.replica()) ? "learner, has the state" : "learner");
    }
    view.access().ifPresent(access -> AccessText.lines(access).forEach(out::println));
    out.flush();
  }

  static void history(GroupSession group, PrintWriter out, boolean json) throws IOException {
    List<View> views = new ArrayList<>(List.of(group.directory().cluster().view()));
    group.manager().chain().stream().map(CertifiedView::view).forEach(views::add);
    if (json) {
      Json.print(out, views.stream().map(view -> summary(group, view)).toList());
      return;
    }
    for (View view : views) {
      out.printf(
          "view %-4d from instance %-10d f = %d  replicas %s%s%n",
          view.id(),
          view.firstInstance(),
          view.faults(),
          GroupSession.ids(view.members()),
          view.learners().isEmpty() ? "" : ", learners " + GroupSession.ids(view.learners()));
      if (!view.approval().equals(Approval.NONE)) {
        View before = views.get(view.id() - 1);
        List<String> approvers = approvers(group, view);
        out.printf(
            "  decided at %s, %s%n",
            AccessText.time(view.approval().timeMicros()),
            approvers.isEmpty() ? "by tuning" : "approved by " + String.join(", ", approvers));
        ViewDifference.between(group.directory().cluster(), before, view)
            .forEach(line -> out.println("  " + Text.printable(line)));
      }
    }
    out.flush();
  }

  private static List<String> approvers(GroupSession group, View view) {
    View before =
        view.id() <= 1
            ? group.directory().cluster().view()
            : group.manager().chain().get(view.id() - 2).view();
    return view.approval().positions().stream()
        .map(at -> AccessText.manager(before, before.managers().keys().get(at)))
        .toList();
  }

  private static Map<String, Object> summary(GroupSession group, View view) {
    Map<String, Object> summary = new LinkedHashMap<>();
    summary.put("view", view.id());
    summary.put("first_instance", view.firstInstance());
    summary.put("faults", view.faults());
    summary.put("batch_bytes", view.limits().batchBytes());
    summary.put("clock_bound_us", view.limits().clockBoundMicros());
    summary.put("request_timeout_us", view.limits().requestTimeoutMicros());
    List<Map<String, Object>> replicas = new ArrayList<>();
    for (View.Member member : view.everybody().toList()) {
      ClusterConfig.Member contact = group.contact(member);
      Map<String, Object> replica = new LinkedHashMap<>();
      replica.put("id", member.replica());
      replica.put("host", contact.host());
      replica.put("peer_port", contact.peerPort());
      replica.put("client_port", contact.clientPort());
      replica.put("member", view.contains(member.replica()));
      replica.put("weight", member.weight());
      replicas.add(replica);
    }
    summary.put("replicas", replicas);
    summary.put("revoked", view.revokedIdentities().size());
    summary.put("rules", view.rulesVersion());
    summary.put("service_version", view.serviceVersion());
    summary.put(
        "managers",
        view.managers().keys().stream().map(key -> new SigningPublicKey(key).toString()).toList());
    summary.put("approvals_needed", view.managers().needed());
    summary.put("leader_order", view.leaderOrder());
    summary.put("policy", policy(view.limits().policy()));
    summary.put("lease_us", LeasePolicy.of(view));
    view.access().ifPresent(access -> summary.put("access", AccessText.fields(access)));
    if (!view.approval().equals(Approval.NONE)) {
      summary.put("decided", AccessText.time(view.approval().timeMicros()));
      summary.put("approved_by", approvers(group, view));
    }
    return summary;
  }

  static String requestTimeout(Limits limits) {
    return limits.requestTimeoutMicros() == 0
        ? "set per replica"
        : Units.DURATION.format(limits.requestTimeoutMicros());
  }

  static Map<String, Object> policy(Policy policy) {
    Map<String, Object> options = new LinkedHashMap<>();
    options.put("replies", policy.replies().name().toLowerCase(Locale.ROOT));
    options.put("depose_slow_leader", policy.deposesSlowLeader());
    options.put("term_us", policy.termMicros());
    options.put("tuning", policy.tuning());
    return options;
  }
}
