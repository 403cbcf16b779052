package dev.lockstep.apps.etcd.store;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.lockstep.apps.etcd.proto.AccessRule;
import dev.lockstep.apps.etcd.proto.Policy;
import dev.lockstep.apps.etcd.proto.Retention;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.NullMarked;

/**
 * What the group's managers set: the quota, the retention, and the access rules of a group without
 * an access policy. Immutable.
 */
@NullMarked
public final class AccessRules {
  /** The most rules in a policy. */
  private static final int MAX_RULES = 1024;

  /** The longest prefix of a rule. */
  private static final int MAX_PREFIX_BYTES = 256;

  private static final int ID_BYTES = 16;

  private final Policy policy;
  private final Rights others;
  private final Map<ByteString, Rights> named = new HashMap<>();

  AccessRules(Policy policy) {
    EtcdError.MALFORMED.unless(policy.getQuotaBytes() > 0 && policy.getRulesCount() <= MAX_RULES);
    EtcdError.MALFORMED.unless(
        Math.min(policy.getRetention().getRevisions(), policy.getRetention().getMicros()) == 0);
    this.policy = policy;
    for (AccessRule rule : policy.getRulesList()) {
      EtcdError.MALFORMED.unless(
          (rule.getClient().isEmpty() || rule.getClient().size() == ID_BYTES)
              && rule.getPrefix().size() <= MAX_PREFIX_BYTES);
      named.computeIfAbsent(rule.getClient(), this::rights);
    }
    others = rights(ByteString.EMPTY);
  }

  /** Without an access policy, every client of a new store may do everything. */
  static AccessRules initial(long quotaBytes, Retention retention) {
    Policy.Builder policy =
        Policy.newBuilder()
            .setQuotaBytes(quotaBytes)
            .addRules(AccessRule.newBuilder().setRead(true).setWrite(true).setCompact(true));
    return new AccessRules(
        (History.isOn(retention) ? policy.setRetention(retention) : policy).build());
  }

  /** What the managers sign to approve an encoded policy. */
  public static byte[] statement(ByteString policy) {
    return ByteString.copyFromUtf8("lockstep/etcd/policy\n").concat(policy).toByteArray();
  }

  /** The valid policy of a {@link #statement}; empty for any other bytes. */
  public static Optional<Policy> policyIn(byte[] statement) {
    ByteString all = ByteString.copyFrom(statement);
    ByteString start = ByteString.copyFrom(statement(ByteString.EMPTY));
    try {
      return all.startsWith(start)
          ? Optional.of(new AccessRules(Policy.parseFrom(all.substring(start.size()))).policy)
          : Optional.empty();
    } catch (InvalidProtocolBufferException | EtcdException e) {
      return Optional.empty();
    }
  }

  /** A client's identity as rules name it. */
  public static ByteString identity(UUID client) {
    return ByteString.copyFrom(
        ByteBuffer.allocate(ID_BYTES)
            .putLong(client.getMostSignificantBits())
            .putLong(client.getLeastSignificantBits())
            .array());
  }

  private Rights rights(ByteString client) {
    return new Rights(
        policy.getRulesList().stream()
            .filter(rule -> rule.getClient().isEmpty() || rule.getClient().equals(client))
            .toList());
  }

  Policy policy() {
    return policy;
  }

  Rights of(UUID client) {
    return named.getOrDefault(identity(client), others);
  }
}
