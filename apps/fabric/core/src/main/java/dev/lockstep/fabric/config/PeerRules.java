package dev.lockstep.fabric.config;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.lockstep.fabric.RefusedException;
import dev.lockstep.fabric.block.WireRules;
import dev.lockstep.fabric.msp.Msp;
import dev.lockstep.fabric.msp.MspRules;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.hyperledger.fabric.protos.common.Capabilities;
import org.hyperledger.fabric.protos.common.ConfigGroup;
import org.hyperledger.fabric.protos.common.ConfigPolicy;
import org.hyperledger.fabric.protos.common.ConfigValue;
import org.hyperledger.fabric.protos.common.OrdererAddresses;
import org.hyperledger.fabric.protos.common.Policy;
import org.hyperledger.fabric.protos.msp.FabricMSPConfig;
import org.hyperledger.fabric.protos.msp.MSPConfig;
import org.hyperledger.fabric.protos.orderer.BatchTimeout;
import org.hyperledger.fabric.protos.peer.ACLs;
import org.jspecify.annotations.NullMarked;

/**
 * What peers demand of a configuration beyond what {@link ChannelConfig} needs to load it. A peer
 * that gets a block with a configuration that breaks one of these rules panics. Loading does not
 * apply them, because chains of earlier releases may hold such a configuration.
 */
@NullMarked
public final class PeerRules {
  private static final Set<String> CAPABILITIES_WITH_ACLS =
      Set.of("V1_2", "V1_3", "V1_4_2", "V2_0", "V2_5");
  private static final Set<String> CAPABILITIES_WITHOUT_ACLS =
      Set.of("V1_1", "V1_1_PVTDATA_EXPERIMENTAL", "V1_1_RESOURCETREE_EXPERIMENTAL");

  private PeerRules() {}

  /**
   * Checks the first configuration of a channel.
   *
   * @throws RefusedException if peers could not join the channel, with the reason
   */
  public static void checkGenesis(ChannelConfig config) throws RefusedException {
    ConfigElement.all(config.config().getChannelGroup()); // refuses illegal names
    if (!config.config().getChannelGroup().containsGroups(ChannelGroup.APPLICATION)) {
      throw new RefusedException("the configuration has no Application group");
    }
    check(ConfigGroup.getDefaultInstance(), config);
  }

  /**
   * Checks a later configuration. Peers have loaded the elements that it leaves unchanged, so only
   * the others are examined, unless the capability V3_0 goes away.
   */
  static void checkUpdate(ChannelConfig current, ChannelConfig next) throws RefusedException {
    boolean downgraded = current.hasV3() && !next.hasV3();
    check(downgraded ? ConfigGroup.getDefaultInstance() : current.config().getChannelGroup(), next);
  }

  private static void check(ConfigGroup loaded, ChannelConfig config) throws RefusedException {
    ConfigGroup root = config.config().getChannelGroup();
    try {
      if (config.hasV3() && !addresses(root, "OrdererAddresses").isEmpty()) {
        throw new RefusedException(
            "global OrdererAddresses are not allowed with V3_0 capability, use org specific addresses only");
      }
      checkOrderer(root.getGroupsOrThrow(ChannelGroup.ORDERER), config);
      checkChanged("/" + ChannelConfig.ROOT, loaded, root, config.hasV3());
      checkApplication(
          root.getGroupsOrDefault(ChannelGroup.APPLICATION, ConfigGroup.getDefaultInstance()));
      requireOneDefinitionOfEachMsp(root);
    } catch (RefusedException | InvalidProtocolBufferException e) {
      throw new RefusedException("initializing channelconfig failed: " + e.getMessage(), e);
    }
  }

  private static void checkChanged(
      String path, ConfigGroup before, ConfigGroup group, boolean hasV3) throws RefusedException {
    String element = "";
    try {
      for (String name : new TreeSet<>(group.getValuesMap().keySet())) {
        element = name;
        if (!before.containsValues(name) || !value(before, name).equals(value(group, name))) {
          checkValue(name, value(group, name), hasV3);
        }
      }
      for (String name : new TreeSet<>(group.getPoliciesMap().keySet())) {
        element = name;
        Policy policy = group.getPoliciesOrThrow(name).getPolicy();
        if (!policy.equals(
            before.getPoliciesOrDefault(name, ConfigPolicy.getDefaultInstance()).getPolicy())) {
          ConfigEncodings.checkPolicy(policy);
        }
      }
    } catch (RefusedException | InvalidProtocolBufferException e) {
      throw new RefusedException(path + "/" + element + ": " + e.getMessage(), e);
    }
    for (String name : new TreeSet<>(group.getGroupsMap().keySet())) {
      checkChanged(
          path + "/" + name,
          before.getGroupsOrDefault(name, ConfigGroup.getDefaultInstance()),
          group.getGroupsOrThrow(name),
          hasV3);
    }
  }

  private static void checkValue(String name, ByteString value, boolean hasV3)
      throws RefusedException, InvalidProtocolBufferException {
    ConfigEncodings.checkValue(name, value);
    if (name.equals("MSP")) {
      ByteString msp = MSPConfig.parseFrom(value).getConfig();
      WireRules.requireReadable(msp, FabricMSPConfig.getDescriptor());
      MspRules.requireLoadable(Msp.of(FabricMSPConfig.parseFrom(msp)), hasV3);
    } else if (name.equals("BatchTimeout")
        && !Durations.isPositiveForPeers(BatchTimeout.parseFrom(value).getTimeout())) {
      throw new RefusedException("the batch timeout is less than a microsecond");
    } else if (name.equals("Orderers") && !hasV3) {
      throw new RefusedException(
          "Orderers needs the capability V3_0, since v2 peers do not know it");
    } else if (name.equals("ACLs")
        && ACLs.parseFrom(value).getAclsMap().values().stream()
            .anyMatch(acl -> acl.getPolicyRef().equals("/" + ChannelConfig.ROOT))) {
      // Peers panic at the first request for that resource.
      throw new RefusedException("an ACL names the channel and no policy in it");
    }
  }

  private static void checkOrderer(ConfigGroup orderer, ChannelConfig config)
      throws RefusedException, InvalidProtocolBufferException {
    String prefix = "could not create channel Orderer sub-group config: ";
    Set<String> unreachable = new TreeSet<>();
    for (Map.Entry<String, ConfigGroup> organization : orderer.getGroupsMap().entrySet()) {
      if (addresses(organization.getValue(), "Endpoints").isEmpty()) {
        unreachable.add(organization.getKey());
      }
    }
    if (config.hasV3() && !unreachable.isEmpty()) {
      throw new RefusedException(
          prefix
              + "some orderer organizations endpoints are empty: ["
              + String.join(" ", unreachable)
              + "]");
    }
    if (config.kind() == ConsensusKind.BFT && !config.hasV3()) {
      throw new RefusedException(prefix + "the consensus type BFT needs the capability V3_0");
    }
    if (config.policies().policyOrNull(ChannelConfig.BLOCK_VALIDATION) == null) {
      throw new RefusedException(prefix + "there is no policy BlockValidation");
    }
  }

  private static void checkApplication(ConfigGroup application)
      throws RefusedException, InvalidProtocolBufferException {
    String prefix = "could not create channel Application sub-group config: ";
    Set<String> capabilities =
        new TreeSet<>(
            Capabilities.parseFrom(value(application, "Capabilities"))
                .getCapabilitiesMap()
                .keySet());
    for (String name : capabilities) {
      if (!CAPABILITIES_WITH_ACLS.contains(name) && !CAPABILITIES_WITHOUT_ACLS.contains(name)) {
        throw new RefusedException(
            prefix + "Application capability " + name + " is required but not supported");
      }
    }
    if (application.containsValues("ACLs")
        && capabilities.stream().noneMatch(CAPABILITIES_WITH_ACLS::contains)) {
      throw new RefusedException(
          prefix + "ACLs may not be specified without the required capability");
    }
  }

  /** Peers compare the encoded definitions, not what they mean. */
  private static void requireOneDefinitionOfEachMsp(ConfigGroup root)
      throws RefusedException, InvalidProtocolBufferException {
    Map<String, MSPConfig> definitions = new HashMap<>();
    for (ConfigGroup parent : new TreeMap<>(root.getGroupsMap()).values()) {
      for (ConfigGroup organization : new TreeMap<>(parent.getGroupsMap()).values()) {
        MSPConfig definition = MSPConfig.parseFrom(value(organization, "MSP"));
        String id = FabricMSPConfig.parseFrom(definition.getConfig()).getName();
        MSPConfig other = definitions.putIfAbsent(id, definition);
        if (other != null && !other.equals(definition)) {
          throw new RefusedException("Attempted to define two different versions of MSP: " + id);
        }
      }
    }
  }

  private static List<String> addresses(ConfigGroup group, String name)
      throws InvalidProtocolBufferException {
    return OrdererAddresses.parseFrom(value(group, name)).getAddressesList();
  }

  private static ByteString value(ConfigGroup group, String name) {
    return group.getValuesOrDefault(name, ConfigValue.getDefaultInstance()).getValue();
  }
}
