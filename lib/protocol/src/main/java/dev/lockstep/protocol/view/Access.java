package dev.lockstep.protocol.view;

import dev.lockstep.protocol.bytes.CodecLimits;
import dev.lockstep.protocol.bytes.DecodeException;
import dev.lockstep.protocol.bytes.Decoder;
import dev.lockstep.protocol.bytes.Encoder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * The organisations of a view and its access policy (RULES 63). Immutable.
 *
 * @param organisations by name; none in a group that cannot tell whose a client is
 * @param rules a client has the rights of all that apply to it
 */
@NullMarked
public record Access(List<Organisation> organisations, List<AccessRule> rules) {
  /** The role with all rights. */
  public static final String ADMIN = "admin";

  public static final String WRITER = "writer";
  public static final String READER = "reader";
  public static final String MONITOR = "monitor";

  /** What the built-in roles may do in a new group. */
  public static final List<AccessRule> BUILT_IN =
      List.of(
          AccessRule.of(AccessRule.role(ADMIN), Names.ALL),
          AccessRule.of(AccessRule.role(WRITER), "read", "write"),
          AccessRule.of(AccessRule.role(READER), "read"),
          AccessRule.of(AccessRule.role(MONITOR), "monitor"),
          AccessRule.of(AccessRule.role(Organisation.OWNER), "monitor"));

  /** The roles that one of several organisations may give, unless the managers say otherwise. */
  public static final List<String> SHARED_ROLES = List.of(WRITER, READER, MONITOR);

  /** For a group that admits everybody, or cannot authenticate its clients. */
  public static final Access OPEN =
      new Access(List.of(), List.of(AccessRule.of(AccessRule.EVERYBODY, Names.ALL)));

  /** The most bytes of the encoding. It leaves a view room for a hundred revocations. */
  static final int BYTES = 48 << 10;

  private static final int VERSION = 1;
  private static final int ORGANISATIONS = 128;

  /** Refuses organisations that overlap, with a sentence that says how. */
  public Access {
    organisations =
        organisations.stream().sorted(Comparator.comparing(Organisation::name)).toList();
    rules = List.copyOf(rules);
    if (organisations.size() > ORGANISATIONS) {
      throw new IllegalArgumentException("a group has at most " + ORGANISATIONS + " organisations");
    }
    requireDistinct(organisations.stream().map(Organisation::name), "name");
    requireDistinct(organisations.stream().flatMap(each -> each.replicas().stream()), "replica");
    requireDistinct(
        organisations.stream()
            .flatMap(each -> each.authorities().stream())
            .map(Organisation.Authority::key),
        "authority");
  }

  private static void requireDistinct(Stream<?> values, String what) {
    List<?> all = values.toList();
    if (all.stream().distinct().count() < all.size()) {
      throw new IllegalArgumentException("two organisations cannot have the same " + what);
    }
  }

  public Optional<Organisation> organisation(String name) {
    return organisations.stream().filter(each -> each.name().equals(name)).findFirst();
  }

  /** The organisation that runs a replica. */
  public Optional<Organisation> ownerOf(int replica) {
    return organisations.stream().filter(each -> each.replicas().contains(replica)).findFirst();
  }

  /** With this organisation, in place of any that has its name. */
  public Access with(Organisation organisation) {
    return new Access(
        Stream.concat(without(organisation.name()).organisations.stream(), Stream.of(organisation))
            .toList(),
        rules);
  }

  public Access without(String organisation) {
    return new Access(
        organisations.stream().filter(each -> !each.name().equals(organisation)).toList(), rules);
  }

  public Access withRules(List<AccessRule> others) {
    return new Access(organisations, others);
  }

  /** With these rules too, unless it has them. */
  public Access and(List<AccessRule> more) {
    List<AccessRule> all = new ArrayList<>(rules);
    all.addAll(more);
    return withRules(all.stream().distinct().toList());
  }

  /**
   * The canonical bytes.
   *
   * @throws IllegalArgumentException if they would not fit into a view
   */
  public byte[] encode() {
    Encoder out = new Encoder(1024).u8(VERSION).i32(organisations.size());
    organisations.forEach(each -> each.encodeTo(out));
    out.i32(rules.size());
    rules.forEach(each -> each.encodeTo(out));
    if (out.length() > BYTES) {
      throw new IllegalArgumentException(
          "the organisations and access rules exceed 48 KiB; give rights to roles, not to clients");
    }
    return out.toByteArray();
  }

  /** Throws {@link IllegalArgumentException} unless {@link #encode} gave these bytes. */
  static Access decode(byte[] bytes) {
    try {
      Decoder in = new Decoder(bytes, CodecLimits.DEFAULTS);
      in.u8();
      Access read =
          new Access(
              in.list(ORGANISATIONS, Long.BYTES, "organisations", Organisation::decode),
              in.list(BYTES, Long.BYTES, "rules", AccessRule::decode));
      if (!Arrays.equals(read.encode(), bytes)) {
        throw in.refuse("another version, or not canonical");
      }
      return read;
    } catch (DecodeException e) {
      throw new IllegalArgumentException("the access policy is damaged: " + e.getMessage(), e);
    }
  }
}
