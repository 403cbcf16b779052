package dev.lockstep.apps.contract;

import dev.lockstep.apps.contract.wasm.Program;
import dev.lockstep.services.command.ByteReader;
import dev.lockstep.services.command.ByteWriter;
import dev.lockstep.services.command.RefusedException;
import org.jspecify.annotations.NullMarked;

/**
 * What came of a call. Unless it {@link #isOk}, it has changed nothing.
 *
 * @param name the hash of stored code, or the address of a new contract; otherwise empty
 * @param text the contract's answer as JSON, or the reason for a failure
 * @param gas what it used; 0 for {@link ContractClient#query}
 * @param events of all contracts of the call as a JSON array; empty text unless {@link
 *     ContractClient#send} succeeded
 * @param data what the contract or its last reply returned as data, in base64; empty text likewise
 */
@NullMarked
public record Result(Kind kind, String name, String text, long gas, String events, String data) {
  /** The longest text: a byte that is not UTF-8 becomes a character of three. */
  private static final int MAX_TEXT_BYTES = 3 * Program.MAX_RESULT_BYTES;

  /** By their number in a reply. */
  public enum Kind {
    OK,
    /** The contract answered with an error. */
    REJECTED,
    TRAPPED,
    OUT_OF_GAS,
    /** The caller has used its gas for this second of the group's time. Nothing was run. */
    THROTTLED,
    /** There is no such code or contract. */
    UNKNOWN,
    /** The caller may not store code, or is not the contract's admin. */
    FORBIDDEN,
    INVALID_MODULE,
    /** The contract's storage or the group's state would exceed its quota. */
    FULL
  }

  /** Without events and data. */
  public Result(Kind kind, String name, String text, long gas) {
    this(kind, name, text, gas, "", "");
  }

  static Result failure(Kind kind, String reason) {
    return new Result(kind, "", reason, 0);
  }

  public boolean isOk() {
    return kind == Kind.OK;
  }

  Result withGas(long used) {
    return new Result(kind, name, text, used, events, data);
  }

  void writeTo(ByteWriter out) {
    out.u8(kind.ordinal()).text(name).text(text).i64(gas);
  }

  static Result read(ByteReader in) throws RefusedException {
    return new Result(
        in.constant(Kind.values()),
        in.string(ContractService.MAX_NAME_BYTES),
        in.string(MAX_TEXT_BYTES),
        in.i64(),
        in.hasMore() ? in.string(MAX_TEXT_BYTES) : "",
        in.hasMore() ? in.string(MAX_TEXT_BYTES) : "");
  }
}
