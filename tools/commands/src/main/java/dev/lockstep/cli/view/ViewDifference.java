package dev.lockstep.cli.view;

import dev.lockstep.cli.access.AccessText;
import dev.lockstep.config.ClusterConfig;
import dev.lockstep.config.Contact;
import dev.lockstep.config.Units;
import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.bytes.Encoder;
import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.protocol.view.Extensions;
import dev.lockstep.protocol.view.LeasePolicy;
import dev.lockstep.protocol.view.Limits;
import dev.lockstep.protocol.view.View;
import dev.lockstep.protocol.view.ViewChange;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Describes everything that a change does to a view, for a manager who is about to sign it. */
@NullMarked
public final class ViewDifference {
  private final List<String> lines = new ArrayList<>();
  private final ClusterConfig cluster;
  private final ViewChange before;
  private final ViewChange after;

  private ViewDifference(ClusterConfig cluster, View base, ViewChange change) {
    this.cluster = cluster;
    before = ViewChange.of(base);
    after = change;
  }

  /**
   * Lines that start with - for what ends, + for what begins, and a space for what stays. A
   * signature covers the whole new view but only the number of the old one, so all of it is shown.
   */
  public static List<String> of(ClusterConfig cluster, View base, ViewChange change) {
    ViewDifference difference = new ViewDifference(cluster, base, change);
    difference.compareAll();
    difference.addTheRest();
    return difference.lines;
  }

  /** Only the lines that differ between two views. */
  static List<String> between(ClusterConfig cluster, View before, View after) {
    ViewDifference difference = new ViewDifference(cluster, before, ViewChange.of(after));
    difference.compareAll();
    return difference.lines.stream().filter(line -> !line.startsWith(" ")).toList();
  }

  private void compareAll() {
    compare(this::replicas);
    compare(ViewDifference::settings);
    compare(ViewDifference::managers);
    compare(
        each -> each.revokedIdentities().stream().map(id -> "revoked " + identity(id)).toList());
    compare(each -> each.access().map(AccessText::lines).orElse(List.of()));
  }

  private void compare(Function<ViewChange, List<String>> describe) {
    List<String> old = describe.apply(before);
    List<String> next = describe.apply(after);
    old.stream().filter(line -> !next.contains(line)).forEach(line -> lines.add("- " + line));
    next.forEach(line -> lines.add((old.contains(line) ? "  " : "+ ") + line));
  }

  private List<String> replicas(ViewChange view) {
    List<String> all = new ArrayList<>();
    view.members()
        .forEach(each -> all.add("member " + replica(each) + ", weight " + each.weight()));
    view.learners().forEach(each -> all.add("learner " + replica(each)));
    return all;
  }

  private String replica(View.Member member) {
    ClusterConfig.Member contact =
        member.key().length() == 0 ? Contact.of(member, cluster) : Contact.decode(member);
    return "%d at %s, ports %d and %d, signing-key %s, tls-pin %s"
        .formatted(
            member.replica(),
            contact.host(),
            contact.peerPort(),
            contact.clientPort(),
            contact.signingKey(),
            hex(new Encoder().digest(contact.tlsPin()).toByteArray()));
  }

  private static List<String> settings(ViewChange view) {
    List<String> all = new ArrayList<>();
    all.add("faults " + view.faults());
    all.add("rules version " + view.rulesVersion());
    all.add("service version " + view.serviceVersion());
    all.add("batch-bytes " + Units.SIZE.format(view.limits().batchBytes()));
    all.add("clock-bound " + Units.DURATION.format(view.limits().clockBoundMicros()));
    all.add("request-timeout " + ViewReport.requestTimeout(view.limits()));
    all.add("approvals needed " + view.managers().needed());
    all.add("policy " + ViewReport.policy(view.limits().policy()));
    if (view.codeVersion() > view.serviceVersion()) {
      all.add("switch by code of version " + view.codeVersion());
    }
    view.build().ifPresent(build -> all.add("service build " + build));
    if (view.timeCorrections() > 0) {
      all.add("corrections of the group's time " + view.timeCorrections());
    }
    if (LeasePolicy.of(view) > 0) {
      all.add("lease " + Units.DURATION.format(LeasePolicy.of(view)));
    }
    if (!view.leaderOrder().isEmpty()) {
      all.add("leader order " + view.leaderOrder());
    }
    if (view.leader() != ViewChange.SAME) {
      all.add("leader " + view.leader());
    }
    return all;
  }

  public static List<String> managers(ViewChange view) {
    List<Bytes> keys = view.managers().keys();
    boolean owned = keys.size() > 1 && keys.size() == view.members().size();
    return IntStream.range(0, keys.size())
        .mapToObj(i ->
            "manager-key "
                + hex(keys.get(i).array())
                + (owned ? " of member " + view.members().get(i).replica() : ""))
        .toList();
  }

  public static String identity(Bytes identity) {
    ByteBuffer in = ByteBuffer.wrap(identity.array());
    return in.remaining() == 2 * Long.BYTES
        ? new ClientId(in.getLong(), in.getLong()).toString()
        : hex(identity.array());
  }

  /** Whatever the lines above do not cover is shown raw, so that nothing is signed unseen. */
  private void addTheRest() {
    ViewChange shown = LeasePolicy.with(before, LeasePolicy.of(after));
    for (View.Member old :
        Stream.concat(before.members().stream(), before.learners().stream()).toList()) {
      shown = shown.without(old.replica());
    }
    for (View.Member member : after.members()) {
      shown = shown.withMember(member);
    }
    for (View.Member learner : after.learners()) {
      shown = shown.withLearner(learner);
    }
    shown = after.access().map(shown::withAccess).orElse(shown);
    for (Bytes identity : after.revoked()) {
      shown = shown.withRevoked(identity);
    }
    Limits limits = after.limits();
    shown =
        shown
            .withFaults(after.faults())
            .withManagers(after.managers())
            .withLeader(after.leader())
            .withLeaderOrder(after.leaderOrder())
            .withLimits(
                before
                    .limits()
                    .with(
                        limits.batchBytes(),
                        limits.clockBoundMicros(),
                        limits.requestTimeoutMicros()))
            .withPolicy(
                limits
                    .policy()
                    .tunedUntil(
                        limits.policy().tunedUntilMicros() == 0
                            ? 0
                            : before.limits().policy().tunedUntilMicros()));
    if (after.serviceVersion() > shown.serviceVersion()) {
      shown = shown.withServiceVersion(after.serviceVersion());
    }
    shown = after.build().map(shown::withBuild).orElse(shown);
    if (after.codeVersion() > shown.codeVersion()) {
      shown = shown.withCodeVersion(after.codeVersion());
    }
    if (after.timeCorrections() > shown.timeCorrections()) {
      shown = shown.withCorrectedTime();
    }
    if (!after.extensions().values().isEmpty()) {
      shown = shown.withRules(after.extensions().get(Extensions.Key.RULES));
    }
    if (!isSame(after.upgradesRules() ? shown.withUpgradedRules() : shown)) {
      lines.add("- " + before);
      lines.add("+ " + after);
    }
  }

  /** The order of the revoked entries does not count, because the lines follow from it. */
  private boolean isSame(ViewChange shown) {
    return Set.copyOf(shown.revoked()).equals(Set.copyOf(after.revoked()))
        && new ViewChange(
                shown.base(),
                shown.members(),
                shown.learners(),
                shown.faults(),
                shown.limits(),
                shown.managers(),
                shown.leader(),
                after.revoked(),
                shown.leaderOrder(),
                shown.upgradesRules(),
                shown.extensions())
            .equals(after);
  }

  private static String hex(byte[] bytes) {
    return HexFormat.of().formatHex(bytes);
  }
}
