package dev.lockstep.apps.contract;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.services.command.ByteReader;
import dev.lockstep.services.command.ByteWriter;
import dev.lockstep.services.command.RefusedException;
import org.jspecify.annotations.NullMarked;

/**
 * What a client or a contract asks the group to do. Fields that its kind does not have are empty.
 *
 * @param code the hash or the number of stored code
 * @param json the message for the entry point
 */
@NullMarked
public record ContractMessage(
    Kind kind, String address, String code, Bytes json, String admin, String label) {
  static final int MAX_LABEL_BYTES = 128;

  /** By their number in a command. */
  public enum Kind {
    INSTANTIATE,
    EXECUTE,
    MIGRATE,
    SET_ADMIN
  }

  /** Makes a contract. Without an admin, it can never be migrated. */
  public static ContractMessage instantiate(String code, String json, String admin, String label) {
    return new ContractMessage(Kind.INSTANTIATE, "", code, bytes(json), admin, label);
  }

  /** Calls a contract. */
  public static ContractMessage execute(String address, String json) {
    return new ContractMessage(Kind.EXECUTE, address, "", bytes(json), "", "");
  }

  /** Gives a contract other code. Only its admin may. */
  public static ContractMessage migrate(String address, String code, String json) {
    return new ContractMessage(Kind.MIGRATE, address, code, bytes(json), "", "");
  }

  /** Gives a contract another admin, or for an empty text none. Only its admin may. */
  public static ContractMessage setAdmin(String address, String admin) {
    return new ContractMessage(Kind.SET_ADMIN, address, "", Bytes.EMPTY, admin, "");
  }

  private static Bytes bytes(String json) {
    return new Bytes(json.getBytes(UTF_8));
  }

  ByteWriter writeTo(ByteWriter out) {
    return out.u8(kind.ordinal())
        .text(address)
        .text(code)
        .bytes(json.array())
        .text(admin)
        .text(label);
  }

  static ContractMessage read(ByteReader in, int mostBytes) throws RefusedException {
    int name = ContractService.MAX_NAME_BYTES;
    return new ContractMessage(
        in.constant(Kind.values()),
        in.string(name),
        in.string(name),
        new Bytes(in.bytes(mostBytes)),
        in.string(name),
        in.string(MAX_LABEL_BYTES));
  }
}
