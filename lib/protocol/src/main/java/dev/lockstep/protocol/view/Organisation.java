package dev.lockstep.protocol.view;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.bytes.DecodeException;
import dev.lockstep.protocol.bytes.Decoder;
import dev.lockstep.protocol.bytes.Encoder;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * A party of the group, which enrols and revokes its own clients (RULES 63).
 *
 * @param authorities certify its clients; several while it replaces one
 * @param replicas ids of those that it runs, ascending; none for an auditor or a customer
 * @param roles that it may give to its clients, besides {@link #OWNER}
 * @param sealingKey the public X25519 key for which values are sealed to it; or empty
 */
@NullMarked
public record Organisation(
    String name,
    List<Authority> authorities,
    List<Integer> replicas,
    List<String> roles,
    Bytes sealingKey) {
  /** The role that revokes an organisation's clients and makes its proposals. Each may give it. */
  public static final String OWNER = "owner";

  /** The length of a {@link #sealingKey}. */
  public static final int SEALING_KEY_BYTES = 32;

  private static final int AUTHORITIES = 16;
  private static final int REPLICAS = 128;
  private static final int KEY_BYTES = 128;

  /**
   * The key of a client authority.
   *
   * @param key an X.509 SubjectPublicKeyInfo
   * @param endMicros when its certificate expires
   */
  public record Authority(Bytes key, long endMicros) {}

  /** Refuses what is out of bounds, with a sentence that says why. */
  public Organisation {
    Names.checked(name, "an organisation");
    authorities = authorities.stream().distinct().toList();
    replicas = replicas.stream().distinct().sorted().toList();
    roles = Names.checkedOrAll(roles, "a role");
    if (authorities.size() > AUTHORITIES) {
      throw new IllegalArgumentException(
          "an organisation has at most " + AUTHORITIES + " authorities");
    } else if (sealingKey.length() != 0 && sealingKey.length() != SEALING_KEY_BYTES) {
      throw new IllegalArgumentException("a sealing key has " + SEALING_KEY_BYTES + " bytes");
    }
  }

  /** One without a sealing key. */
  public Organisation(
      String name, List<Authority> authorities, List<Integer> replicas, List<String> roles) {
    this(name, authorities, replicas, roles, Bytes.EMPTY);
  }

  /** Whether a client of this organisation can hold the role. */
  public boolean mayGive(String role) {
    return role.equals(OWNER) || roles.contains(role) || roles.contains(Names.ALL);
  }

  public Organisation withAuthorities(List<Authority> others) {
    return new Organisation(name, others, replicas, roles, sealingKey);
  }

  public Organisation withReplicas(List<Integer> others) {
    return new Organisation(name, authorities, others, roles, sealingKey);
  }

  public Organisation withRoles(List<String> others) {
    return new Organisation(name, authorities, replicas, others, sealingKey);
  }

  public Organisation withSealingKey(Bytes other) {
    return new Organisation(name, authorities, replicas, roles, other);
  }

  void encodeTo(Encoder out) {
    out.text(name).i32(authorities.size());
    authorities.forEach(each -> out.bytes(each.key).i64(each.endMicros));
    out.i32(replicas.size());
    replicas.forEach(out::i32);
    out.texts(roles).bytes(sealingKey);
  }

  static Organisation decode(Decoder in) throws DecodeException {
    return new Organisation(
        in.text(Names.BYTES, "a name"),
        in.list(
            AUTHORITIES,
            Long.BYTES,
            "authorities",
            each -> new Authority(each.bytes(KEY_BYTES, "a key"), each.i64())),
        in.list(REPLICAS, Integer.BYTES, "replicas", Decoder::i32),
        in.texts(Names.MOST, Names.BYTES, "roles"),
        in.bytes(SEALING_KEY_BYTES, "a sealing key"));
  }
}
