package dev.lockstep.config;

import dev.lockstep.protocol.view.RulesVersion;
import java.util.Collections;
import java.util.Map;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/**
 * The entries of {@code parameters} that are Lockstep's own, and that services do not see. They are
 * parameters because clients of earlier releases refuse any other new key in {@code cluster.yaml}.
 */
@NullMarked
public final class ReservedParameters {
  /**
   * Is 2 if the first view has {@link RulesVersion#SECOND} or a later one, and absent for version
   * 1.
   */
  public static final String RULES = "lockstep.rules";

  /** Is 3 from that version on. Clients of release 0.4 refuse that in {@link #RULES}. */
  public static final String LATER_RULES = "lockstep.later-rules";

  /**
   * The first view's version from 4 on, which clients of release 0.5 refuse in {@link
   * #LATER_RULES}. Only a replica refuses a version here that it does not know.
   */
  public static final String RULES_VERSION = "lockstep.rules-version";

  /** The service's version in the first view. It is absent for version 1. */
  public static final String SERVICE_VERSION = "lockstep.service-version";

  /** The first state quota of a service that has none of its own, in bytes. */
  public static final String QUOTA = "lockstep.quota";

  /**
   * Has the value {@code disk} if the group keeps its service's store there, and is absent
   * otherwise.
   */
  public static final String STORE = "lockstep.store";

  /** The value of {@link #QUOTA} that {@code init} gives if it does not know the heap. */
  public static final long QUOTA_FOR_ANY_HEAP = 16 << 20;

  /** A state quota is this part of the heap. */
  public static final int HEAP_PER_QUOTA = 4;

  /** The one value of {@link #STORE}. */
  public static final String DISK = "disk";

  private ReservedParameters() {}

  /** Whether the group keeps its service's store on disk. */
  public static boolean isStoreOnDisk(Map<String, String> parameters) {
    return parameters.containsKey(STORE);
  }

  /** The same cluster with its store on disk or on the heap. Only a restore may change that. */
  public static ClusterConfig withStoreOnDisk(ClusterConfig cluster, boolean onDisk) {
    SortedMap<String, String> parameters = new TreeMap<>(cluster.parameters());
    parameters.compute(STORE, (key, old) -> onDisk ? DISK : null);
    return ClusterCopies.with(
        cluster,
        cluster.members(),
        cluster.restored(),
        cluster.clientAuthorities(),
        cluster.joined(),
        parameters);
  }

  /**
   * The cluster as a release with this version of the rules would have founded it. For tests of an
   * upgrade.
   */
  public static ClusterConfig foundedUnder(ClusterConfig cluster, int rulesVersion) {
    SortedMap<String, String> parameters = new TreeMap<>(cluster.parameters());
    setRulesVersion(parameters, rulesVersion);
    if (!parameters.containsKey(RULES)) {
      parameters.remove(QUOTA);
    }
    if (!parameters.containsKey(LATER_RULES)) {
      parameters.remove(SERVICE_VERSION);
    }
    return ClusterCopies.with(
        cluster,
        cluster.members(),
        cluster.restored(),
        cluster.clientAuthorities(),
        cluster.joined(),
        parameters);
  }

  /** The parameters without the reserved ones. Unmodifiable. */
  public static SortedMap<String, String> forService(Map<String, String> parameters) {
    SortedMap<String, String> rest = new TreeMap<>(parameters);
    rest.remove(RULES);
    rest.remove(LATER_RULES);
    rest.remove(RULES_VERSION);
    rest.remove(SERVICE_VERSION);
    rest.remove(QUOTA);
    rest.remove(STORE);
    return Collections.unmodifiableSortedMap(rest);
  }

  /** The value of {@link #QUOTA}, if the group has one. */
  public static OptionalLong quota(Map<String, String> parameters) {
    String bytes = parameters.get(QUOTA);
    return bytes == null ? OptionalLong.empty() : OptionalLong.of(Long.parseLong(bytes));
  }

  /** The first view's version, which this release may not know. */
  static int rulesVersion(Map<String, String> parameters) {
    if (parameters.containsKey(LATER_RULES)) {
      return Integer.parseInt(parameters.getOrDefault(RULES_VERSION, "3"));
    }
    return parameters.containsKey(RULES) ? RulesVersion.SECOND : RulesVersion.FIRST;
  }

  static int serviceVersion(Map<String, String> parameters) {
    return Integer.parseInt(parameters.getOrDefault(SERVICE_VERSION, "1"));
  }

  static void setRulesVersion(Map<String, String> parameters, int version) {
    Rule.range("the rules version", version, RulesVersion.FIRST, RulesVersion.NEWEST);
    parameters.compute(RULES, (key, old) -> version == RulesVersion.FIRST ? null : "2");
    parameters.compute(LATER_RULES, (key, old) -> version < RulesVersion.THIRD ? null : "3");
    parameters.compute(
        RULES_VERSION, (key, old) -> version < RulesVersion.FOURTH ? null : "" + version);
  }

  static void check(Map<String, String> parameters) {
    String rules = parameters.getOrDefault(RULES, "2");
    Rule.require(
        rules.equals("2"),
        RULES + " is '" + rules + "', but this release knows only '2'; upgrade it");
    String later = parameters.getOrDefault(LATER_RULES, "3");
    Rule.require(
        later.equals("3"),
        LATER_RULES + " is '" + later + "', but this release knows only '3'; upgrade it");
    Rule.require(
        parameters.containsKey(RULES) || !parameters.containsKey(LATER_RULES),
        LATER_RULES + " needs " + RULES);
    String newer = parameters.get(RULES_VERSION);
    Rule.require(
        newer == null || (newer.matches("[4-9]|[1-9][0-9]") && parameters.containsKey(LATER_RULES)),
        RULES_VERSION + " must be a number from 4, and needs " + LATER_RULES);
    String service = parameters.getOrDefault(SERVICE_VERSION, "1");
    Rule.require(
        service.matches("[1-9][0-9]{0,8}"),
        SERVICE_VERSION + " is '" + service + "' but must be a number from 1");
    Rule.require(
        service.equals("1") || parameters.containsKey(RULES),
        SERVICE_VERSION + " cannot be combined with rules version 1");
    String store = parameters.getOrDefault(STORE, DISK);
    Rule.require(
        store.equals(DISK), STORE + " is '" + store + "', but this release knows only 'disk'");
    String quota = parameters.get(QUOTA);
    if (quota != null) {
      Rule.require(
          quota.matches("[1-9][0-9]{0,17}"),
          QUOTA + " is '" + quota + "' but must be a number of bytes");
      Rule.require(parameters.containsKey(RULES), QUOTA + " needs rules version 2");
    }
  }
}
