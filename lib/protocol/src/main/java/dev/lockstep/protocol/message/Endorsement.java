package dev.lockstep.protocol.message;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.bytes.CodecLimits;
import dev.lockstep.protocol.bytes.DecodeException;
import dev.lockstep.protocol.bytes.Decoder;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.bytes.Encoder;
import dev.lockstep.protocol.view.Names;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * What an authority says of a client (RULES 63). The client has it in its certificate, and presents
 * it when it opens a session.
 *
 * @param authority the identity of the authority's key
 * @param name empty for a certificate that names nobody; it has no roles and no end either
 * @param endMicros the group's time from which it is void
 * @param proof the authority's signature of the {@link #statement}. Without a name, the client's
 *     key and the authority's signature of that key
 */
@NullMarked
public record Endorsement(
    ClientId authority, String name, List<String> roles, long endMicros, Bytes proof) {
  /** The most bytes of an encoded one. */
  public static final int BYTES = 384;

  private static final int VERSION = 1;

  /** Of the name and the roles, each with its length. */
  private static final int CLAIM_BYTES = 256;

  private static final int PROOF_BYTES = 128;

  /** Refuses what is out of bounds, with a sentence that says why. */
  public Endorsement {
    roles = check(name, roles);
    if (name.isEmpty() && (!roles.isEmpty() || endMicros != Long.MAX_VALUE)) {
      throw new IllegalArgumentException("a client needs a name");
    }
  }

  /** Returns the roles in order, or throws {@link IllegalArgumentException} with one sentence. */
  public static List<String> check(String name, List<String> given) {
    List<String> roles = Names.checked(given, "a role");
    if (new Encoder().text(name).texts(roles).length() > CLAIM_BYTES) {
      throw new IllegalArgumentException(
          "a client's name and roles are too long; use fewer roles, or shorter ones");
    } else if (name.chars().anyMatch(Character::isISOControl)) {
      throw new IllegalArgumentException("a client's name has control characters");
    }
    return roles;
  }

  /** Says only whose client it is. */
  public static Endorsement unnamed(ClientId authority, Bytes proof) {
    return new Endorsement(authority, "", List.of(), Long.MAX_VALUE, proof);
  }

  public Endorsement withProof(Bytes other) {
    return new Endorsement(authority, name, roles, endMicros, other);
  }

  /** What the authority signs. The digest is the one with which the group was founded. */
  public byte[] statement(Digest cluster, ClientId client) {
    Encoder out = new Encoder().label("LOCKSTEP-ENDORSEMENT").digest(cluster);
    return putClaims(out.i64(client.high()).i64(client.low())).toByteArray();
  }

  private Encoder putClaims(Encoder out) {
    out.u8(VERSION).i64(authority.high()).i64(authority.low());
    return out.text(name).texts(roles).i64(endMicros);
  }

  public Bytes encode() {
    return new Bytes(putClaims(new Encoder()).bytes(proof).toByteArray());
  }

  /** Null unless {@link #encode} gave these bytes. The proof is not checked. */
  public static @Nullable Endorsement decodeOrNull(Bytes bytes) {
    try {
      Decoder in = new Decoder(bytes.array(), CodecLimits.DEFAULTS);
      in.u8();
      Endorsement read =
          new Endorsement(
              new ClientId(in.i64(), in.i64()),
              in.text(CLAIM_BYTES, "a name"),
              in.texts(Names.MOST, Names.BYTES, "roles"),
              in.i64(),
              in.bytes(PROOF_BYTES, "a proof"));
      return read.encode().equals(bytes) ? read : null;
    } catch (DecodeException | IllegalArgumentException e) {
      return null;
    }
  }
}
