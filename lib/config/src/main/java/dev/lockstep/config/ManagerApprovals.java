package dev.lockstep.config;

import dev.lockstep.crypto.ClusterVerifier;
import dev.lockstep.crypto.ManagerKey;
import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.bytes.Encoder;
import dev.lockstep.protocol.crypto.Verifier;
import dev.lockstep.protocol.view.Domains;
import dev.lockstep.protocol.view.GroupRule;
import dev.lockstep.protocol.view.View;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Makes and checks the managers' approval of a service's statement.
 *
 * <p>An approval holds exactly as many signatures as are needed, in the order of the managers: one
 * byte for the manager's position, then 64 bytes of Ed25519 signature.
 *
 * <p>Under rules version 2 the managers are those of the view, and an approval is bound to the
 * group's generation. A restore takes serial numbers back, so the approvals of the discarded
 * history would otherwise fit again. Under version 1 the managers are the founders, in all
 * generations.
 */
@NullMarked
public final class ManagerApprovals {
  private static final int SIGNATURE_BYTES = 64;

  /** The length of an approval by the most managers that a view can have. */
  public static final int MAX_APPROVAL_BYTES = 64 * (1 + SIGNATURE_BYTES);

  private final Digest cluster;
  private final View.Managers managers;
  private final Verifier verifier;

  /** For a group whose managers are those in its configuration; otherwise pass its view. */
  public ManagerApprovals(ClusterConfig config) {
    this(
        config,
        config.restored().stream()
            .map(Domains.Restored::view)
            .filter(Objects::nonNull)
            .reduce(config.view(), (earlier, later) -> later));
  }

  /** For the next command of a group that is in this view. */
  public ManagerApprovals(ClusterConfig config, View view) {
    this(config, view, Long.MAX_VALUE);
  }

  /** For a command at an instance, which was made in this view. */
  public ManagerApprovals(ClusterConfig config, View view, long instance) {
    boolean followsView = GroupRule.PRESENT_MANAGERS.holdsIn(view);
    cluster =
        followsView
            ? Generations.nameOfRequests(config.domains(), instance)
            : config.clusterDigest();
    managers = followsView ? view.managers() : config.managers();
    verifier = new ClusterVerifier(cluster, Map.of(), List.of());
  }

  /** Who approves. */
  public View.Managers managers() {
    return managers;
  }

  /** Whether these keys are enough to approve a statement. */
  public boolean areEnough(List<ManagerKey> keys) {
    return managers.needed() > 0
        && managers.keys().stream().filter(key -> find(key, keys).isPresent()).count()
            >= managers.needed();
  }

  /**
   * Signs a statement.
   *
   * @throws IllegalArgumentException if the keys are not {@linkplain #areEnough enough}
   */
  public byte[] approve(byte[] statement, List<ManagerKey> keys) {
    if (!areEnough(keys)) {
      throw new IllegalArgumentException("These are not enough keys of the group's managers.");
    }
    return extend(statement, new byte[0], keys);
  }

  /**
   * Adds the signatures of these keys to an approval that may have too few. That lets managers sign
   * one after another, each on its own machine.
   *
   * @throws IllegalArgumentException if the approval is not empty or valid for this statement
   */
  public byte[] extend(byte[] statement, byte[] approval, List<ManagerKey> keys) {
    byte[] signed = signed(statement);
    SortedMap<Integer, Bytes> signatures = validOrNull(signed, approval);
    if (signatures == null) {
      throw new IllegalArgumentException(
          "These are not the managers' signatures of the statement.");
    }
    for (int i = 0; i < managers.keys().size() && signatures.size() < managers.needed(); i++) {
      Optional<ManagerKey> key = find(managers.keys().get(i), keys);
      if (key.isPresent()) {
        signatures.put(i, key.get().signer().sign(signed));
      }
    }
    return encode(signatures);
  }

  /** Joins the valid signatures of several approvals, up to as many as are needed. */
  public byte[] merge(byte[] statement, List<byte[]> approvals) {
    byte[] signed = signed(statement);
    SortedMap<Integer, Bytes> signatures = new TreeMap<>();
    int each = 1 + SIGNATURE_BYTES;
    for (byte[] approval : approvals) {
      for (int at = 0;
          at + each <= Math.min(approval.length, MAX_APPROVAL_BYTES)
              && signatures.size() < managers.needed();
          at += each) {
        SortedMap<Integer, Bytes> one =
            validOrNull(signed, Arrays.copyOfRange(approval, at, at + each));
        if (one != null) {
          signatures.putAll(one);
        }
      }
    }
    return encode(signatures);
  }

  private static byte[] encode(SortedMap<Integer, Bytes> signatures) {
    ByteBuffer all = ByteBuffer.allocate(signatures.size() * (1 + SIGNATURE_BYTES));
    signatures.forEach((position, each) -> all.put(position.byteValue()).put(each.array()));
    return all.array();
  }

  /** How many signatures a result of {@link #extend} still lacks. */
  public int missing(byte[] approval) {
    return managers.needed() - approval.length / (1 + SIGNATURE_BYTES);
  }

  /** Whether enough managers signed the statement. Does not throw, whatever the bytes are. */
  public boolean isApproved(byte[] statement, byte[] approval) {
    return managers.needed() > 0
        && approval.length == approvalBytes()
        && validOrNull(signed(statement), approval) != null;
  }

  /** The signatures by the managers' positions, or null if one of them is wrong. */
  private @Nullable SortedMap<Integer, Bytes> validOrNull(byte[] signed, byte[] approval) {
    if (approval.length > approvalBytes() || approval.length % (1 + SIGNATURE_BYTES) != 0) {
      return null;
    }
    SortedMap<Integer, Bytes> signatures = new TreeMap<>();
    ByteBuffer in = ByteBuffer.wrap(approval);
    int previous = -1;
    while (in.hasRemaining()) {
      int position = in.get();
      byte[] signature = new byte[SIGNATURE_BYTES];
      in.get(signature);
      if (position <= previous
          || position >= managers.keys().size()
          || !verifier.key(managers.keys().get(position), signed, new Bytes(signature))) {
        return null;
      }
      signatures.put(position, new Bytes(signature));
      previous = position;
    }
    return signatures;
  }

  private int approvalBytes() {
    return managers.needed() * (1 + SIGNATURE_BYTES);
  }

  /** Joins signatures by their managers' keys, as far as they are valid. */
  public byte[] merge(byte[] statement, Map<Bytes, Bytes> byKey) {
    SortedMap<Integer, Bytes> signatures = new TreeMap<>();
    byKey.forEach((key, signature) -> signatures.put(managers.keys().indexOf(key), signature));
    return merge(statement, List.of(encode(signatures.tailMap(0))));
  }

  /** One manager's signature of a statement. */
  public Bytes sign(byte[] statement, ManagerKey key) {
    return key.signer().sign(signed(statement));
  }

  private byte[] signed(byte[] statement) {
    return signed(cluster, statement);
  }

  /** What a manager signs to approve a statement in the group with this name. */
  public static byte[] signed(Digest cluster, byte[] statement) {
    return new Encoder()
        .label("LOCKSTEP-SERVICE-APPROVAL")
        .digest(cluster)
        .bytes(new Bytes(statement))
        .toByteArray();
  }

  private static Optional<ManagerKey> find(Bytes publicKey, List<ManagerKey> keys) {
    return keys.stream().filter(key -> key.publicKey().equals(publicKey)).findFirst();
  }
}
