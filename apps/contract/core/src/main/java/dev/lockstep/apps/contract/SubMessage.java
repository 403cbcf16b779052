package dev.lockstep.apps.contract;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.lockstep.apps.contract.wasm.Trap;
import dev.lockstep.protocol.bytes.Bytes;
import java.io.ByteArrayOutputStream;
import java.math.BigInteger;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** A message in a contract's response, and the reply that the contract wants to it. */
@NullMarked
record SubMessage(
    BigInteger id,
    String payload,
    long gasLimit,
    String replyOn,
    String kind,
    Supplier<ContractMessage> message) {
  static SubMessage of(JsonNode json) {
    String replyOn = Fields.text(json, "reply_on");
    Fields.require(List.of("always", "success", "error", "never").contains(replyOn), "reply_on");
    long limit =
        Fields.isAbsent(json.path("gas_limit"))
            ? Long.MAX_VALUE
            : Fields.u64(json, "gas_limit").min(BigInteger.valueOf(Long.MAX_VALUE)).longValue();
    JsonNode body = json.path("msg");
    String kind = Fields.variant(body).equals("wasm") ? Fields.variant(body.path("wasm")) : "";
    return new SubMessage(
        Fields.u64(json, "id"),
        Fields.base64(Fields.binary(json, "payload")),
        limit,
        replyOn,
        kind,
        Parsed.now(() -> message(kind, body.path("wasm").path(kind))));
  }

  boolean wantsReply(boolean succeeded) {
    return replyOn.equals("always") || replyOn.equals(succeeded ? "success" : "error");
  }

  /** Throws a {@link Trap} for a kind that is not served. */
  private static ContractMessage message(String kind, JsonNode fields) {
    if (!Fields.array(fields, "funds").isEmpty()) {
      throw new Trap("it has funds, and there are no coins");
    }
    String address = Fields.text(fields, "contract_addr");
    String admin = Fields.text(fields, "admin");
    Bytes json = new Bytes(Fields.binary(fields, "msg"));
    Fields.require(!kind.equals("update_admin") || !admin.isEmpty(), "admin");
    return switch (kind) {
      case "execute" ->
          new ContractMessage(ContractMessage.Kind.EXECUTE, address, "", json, "", "");
      case "instantiate" ->
          new ContractMessage(
              ContractMessage.Kind.INSTANTIATE,
              "",
              Fields.u64(fields, "code_id").toString(),
              json,
              admin,
              Fields.text(fields, "label"));
      case "migrate" ->
          new ContractMessage(
              ContractMessage.Kind.MIGRATE,
              address,
              Fields.u64(fields, "new_code_id").toString(),
              json,
              "",
              "");
      case "update_admin" -> ContractMessage.setAdmin(address, admin);
      case "clear_admin" -> ContractMessage.setAdmin(address, "");
      default ->
          throw new Trap(
              "only wasm's execute, instantiate, migrate, update_admin and clear_admin are available");
    };
  }

  /** The result of a success. Its data is the protobuf response that wasmd would give. */
  ObjectNode success(String address, byte @Nullable [] data, JsonNode events) {
    ByteArrayOutputStream response = new ByteArrayOutputStream();
    if (kind.equals("instantiate")) {
      field(response, 1, address.getBytes(UTF_8));
    }
    if (data != null && data.length > 0) {
      field(response, kind.equals("instantiate") ? 2 : 1, data);
    }
    String value = Fields.base64(response.toByteArray());
    String type =
        switch (kind) {
          case "instantiate" -> "InstantiateContract";
          case "execute" -> "ExecuteContract";
          case "migrate" -> "MigrateContract";
          case "update_admin" -> "UpdateAdmin";
          default -> "ClearAdmin";
        };
    ObjectNode ok = Fields.object().set("events", events);
    ok.put("data", value.isEmpty() ? null : value)
        .putArray("msg_responses")
        .addObject()
        .put("type_url", "/cosmwasm.wasm.v1.Msg" + type + "Response")
        .put("value", value);
    return Fields.object().set("ok", ok);
  }

  private static void field(ByteArrayOutputStream out, int number, byte[] value) {
    out.write((number << 3) | 2);
    int length = value.length;
    for (; length >= 0x80; length >>>= 7) {
      out.write(length | 0x80);
    }
    out.write(length);
    out.writeBytes(value);
  }

  byte[] reply(long gasUsed, ObjectNode result) {
    return Fields.bytes(
        Fields.object()
            .put("id", id)
            .put("payload", payload)
            .put("gas_used", gasUsed)
            .set("result", result));
  }
}
