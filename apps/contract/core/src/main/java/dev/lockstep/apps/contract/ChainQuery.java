package dev.lockstep.apps.contract;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.lockstep.apps.contract.wasm.Gas;
import dev.lockstep.apps.contract.wasm.Program;
import dev.lockstep.apps.contract.wasm.Trap;
import java.util.List;
import java.util.Objects;
import java.util.function.BiFunction;
import org.jspecify.annotations.NullMarked;

/**
 * Answers {@code query_chain}. The outer result is the host's, and the inner one the asked
 * contract's.
 */
@NullMarked
final class ChainQuery {
  /** It keeps no part of the tree; see {@link Parsed}. */
  @SuppressWarnings("ArrayRecordComponent")
  private record Question(boolean isServed, String kind, String address, byte[] argument) {
    static Question of(byte[] request) {
      JsonNode json = Fields.parse(new String(request, UTF_8));
      String kind = Fields.variant(json).equals("wasm") ? Fields.variant(json.path("wasm")) : "";
      if (!List.of("smart", "raw", "contract_info").contains(kind)) {
        return new Question(false, kind.isEmpty() ? Fields.variant(json) : kind, "", new byte[0]);
      }
      JsonNode fields = json.path("wasm").path(kind);
      return new Question(
          true,
          kind,
          Fields.text(fields, "contract_addr"),
          Fields.binary(fields, kind.equals("raw") ? "key" : "msg"));
    }
  }

  private ChainQuery() {}

  /** A failure is an answer too, so that the contract can go on. */
  static JsonNode answer(
      byte[] request, Registry registry, Gas gas, BiFunction<ContractInfo, byte[], byte[]> smart) {
    gas.charge(Gas.ENTRY);
    Question question;
    try {
      question = Question.of(request);
    } catch (Trap malformed) {
      return error(
          "invalid_request",
          Fields.object()
              .put("error", malformed.getMessage())
              .put("request", Fields.base64(request)));
    }
    String kind = question.kind;
    String address = question.address;
    byte[] argument = question.argument;
    if (!question.isServed) {
      return error("unsupported_request", Fields.object().put("kind", kind));
    } else if (kind.equals("raw") && Program.isAddress(address)) {
      return ok(
          Objects.requireNonNullElse(
              new ContractStorage(registry.store(), address, false).get(argument), new byte[0]));
    } else if (!registry.isContract(address)) {
      return error("no_such_contract", Fields.object().put("addr", address));
    }
    ContractInfo contract = registry.contract(address);
    try {
      return ok(
          kind.equals("smart")
              ? Failure.trapping(() -> smart.apply(contract, argument))
              : describe(contract));
    } catch (Failure e) {
      return Fields.object().set("ok", Fields.object().put("error", e.shortText()));
    }
  }

  private static byte[] describe(ContractInfo contract) {
    return Fields.bytes(
        Fields.object()
            .put("code_id", contract.code().id())
            .put("creator", contract.creator())
            .put("admin", contract.admin().isEmpty() ? null : contract.admin())
            .put("pinned", false)
            .putNull("ibc_port"));
  }

  private static JsonNode ok(byte[] answer) {
    return Fields.object().set("ok", Fields.object().put("ok", Fields.base64(answer)));
  }

  private static JsonNode error(String kind, ObjectNode fields) {
    return Fields.object().set("error", Fields.object().set(kind, fields));
  }
}
