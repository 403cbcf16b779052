package dev.lockstep.config;

import dev.lockstep.config.ClusterConfig.Member;
import dev.lockstep.protocol.view.Domains;
import dev.lockstep.protocol.view.GroupRule;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.SortedMap;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.NullMarked;

/** Copies of a configuration in which the parts that may change are replaced. */
@NullMarked
final class ClusterCopies {
  private ClusterCopies() {}

  static ClusterConfig withMember(ClusterConfig cluster, Member changed) {
    UnaryOperator<Member> change = member -> member.id() == changed.id() ? changed : member;
    return with(
        cluster,
        cluster.members().stream().map(change).toList(),
        cluster.restored(),
        cluster.clientAuthorities(),
        cluster.joined().stream().map(change).toList());
  }

  static ClusterConfig with(
      ClusterConfig cluster,
      List<Member> members,
      List<Domains.Restored> generations,
      List<X509Certificate> authorities,
      List<Member> joined) {
    return with(cluster, members, generations, authorities, joined, cluster.parameters());
  }

  static ClusterConfig with(
      ClusterConfig cluster,
      List<Member> members,
      List<Domains.Restored> generations,
      List<X509Certificate> authorities,
      List<Member> joined,
      SortedMap<String, String> parameters) {
    return with(
        cluster,
        members,
        generations,
        authorities,
        joined,
        parameters,
        cluster.foundingAuthorities());
  }

  /**
   * Keeps the configuration's digest. A client's signature decides only a fresh vote (rule 21), so
   * replicas may differ in their authorities for a while.
   */
  static ClusterConfig withReplacedAuthorities(
      ClusterConfig cluster, List<X509Certificate> authorities) {
    return with(
        cluster,
        cluster.members(),
        cluster.restored(),
        authorities,
        cluster.joined(),
        cluster.parameters(),
        ConfigurationDigest.authorities(cluster));
  }

  private static ClusterConfig with(
      ClusterConfig cluster,
      List<Member> members,
      List<Domains.Restored> generations,
      List<X509Certificate> authorities,
      List<Member> joined,
      SortedMap<String, String> parameters,
      List<X509Certificate> founding) {
    return new ClusterConfig(
        cluster.name(),
        cluster.id(),
        cluster.mode(),
        cluster.faults(),
        cluster.window(),
        cluster.limits(),
        cluster.checkpointPeriod(),
        cluster.tls(),
        authorities,
        members,
        generations,
        cluster.managers(),
        joined,
        cluster.legacyRules(),
        parameters,
        founding,
        GroupRule.ORGANISATIONS.holdsUnder(ReservedParameters.rulesVersion(parameters))
            ? cluster.access()
            : null);
  }
}
