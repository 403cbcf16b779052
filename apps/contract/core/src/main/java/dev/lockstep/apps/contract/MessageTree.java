package dev.lockstep.apps.contract;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.lockstep.apps.contract.wasm.Gas;
import dev.lockstep.apps.contract.wasm.Program;
import dev.lockstep.apps.contract.wasm.Trap;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * One message of a client from version 2 on, with the messages and replies that follow from it,
 * depth first.
 */
@NullMarked
final class MessageTree {
  /** What a contract's records count towards its storage. */
  private static final int CONTRACT_BYTES = 1024;

  @SuppressWarnings("ArrayRecordComponent")
  private record Done(String address, String response, byte @Nullable [] data) {}

  @SuppressWarnings("ArrayRecordComponent")
  private record Response(byte @Nullable [] data, List<Supplier<SubMessage>> messages) {}

  private final Registry registry;
  private final EntryPoints entries;
  private final Events events = new Events();

  MessageTree(Registry registry, EntryPoints entries) {
    this.registry = registry;
    this.entries = entries;
  }

  Result run(String sender, ContractMessage message, Gas gas) {
    try {
      Done done = entries.layer(() -> dispatch(sender, message, gas, 0));
      return new Result(
          Result.Kind.OK,
          message.kind() == ContractMessage.Kind.INSTANTIATE ? done.address : "",
          done.response,
          0,
          events.from(0).toString(),
          done.data == null ? "" : Fields.base64(done.data));
    } catch (Failure e) {
      return e.result();
    }
  }

  private Done dispatch(String sender, ContractMessage message, Gas gas, int depth) {
    gas.charge(Gas.STORE_ACCESS);
    if (depth > EntryPoints.MAX_DEPTH) {
      throw new Trap("messages are nested more than " + EntryPoints.MAX_DEPTH + " deep");
    }
    Fields.require(message.admin().isEmpty() || Program.isAddress(message.admin()), "admin");
    Fields.require(
        message.label().getBytes(UTF_8).length <= ContractMessage.MAX_LABEL_BYTES, "label");
    List<byte[]> arguments = List.of(ContractCall.info(sender), message.json().array());
    return switch (message.kind()) {
      case INSTANTIATE -> enter(create(sender, message), "instantiate", arguments, gas, depth);
      case EXECUTE -> enter(registry.contract(message.address()), "execute", arguments, gas, depth);
      case MIGRATE -> migrate(administered(message.address(), sender), message, gas, depth);
      case SET_ADMIN -> {
        ContractInfo contract = administered(message.address(), sender);
        registry.put(contract.with(contract.code(), message.admin()));
        events.add(
            "update_contract_admin",
            contract.address(),
            List.of(Map.entry("new_admin_address", message.admin())));
        yield new Done(contract.address(), "{}", null);
      }
    };
  }

  private ContractInfo create(String sender, ContractMessage message) {
    CodeInfo code = registry.code(message.code());
    String address = entries.newAddress(code);
    ContractInfo made =
        registry.put(
            new ContractInfo(
                address,
                code,
                0,
                sender,
                message.admin(),
                message.label(),
                registry.isContract(sender) ? registry.contract(sender).root() : address));
    entries.grow(made, CONTRACT_BYTES);
    return made;
  }

  private ContractInfo administered(String address, String sender) {
    ContractInfo contract = registry.contract(address);
    if (!contract.admin().equals(sender)) {
      throw new Failure(
          Result.Kind.FORBIDDEN,
          contract.admin().isEmpty()
              ? "the contract has no admin"
              : "only the contract's admin may do that");
    }
    return contract;
  }

  /** As in wasmd, the entry point is left out if both modules declare the same migrate version. */
  private Done migrate(ContractInfo before, ContractMessage message, Gas gas, int depth) {
    ContractInfo after = registry.put(before.with(registry.code(message.code()), before.admin()));
    OptionalLong old = entries.load(before.code(), gas).migrateVersion();
    Program next = entries.load(after.code(), gas);
    if (old.isPresent() && old.equals(next.migrateVersion())) {
      announce(after, "migrate");
      return new Done(after.address(), "{}", null);
    }
    List<byte[]> arguments = new ArrayList<>(List.of(message.json().array()));
    if (next.hasEntry("migrate", 3)) {
      arguments.add(
          Fields.bytes(
              Fields.object()
                  .put("sender", before.admin())
                  .put(
                      "old_migrate_version",
                      old.isPresent() ? Long.valueOf(old.getAsLong()) : null)));
    }
    return enter(after, "migrate", arguments, gas, depth);
  }

  private void announce(ContractInfo contract, String entry) {
    boolean namesCode = entry.equals("instantiate") || entry.equals("migrate");
    events.add(
        entry,
        contract.address(),
        namesCode ? List.of(Map.entry("code_id", Long.toString(contract.code().id()))) : List.of());
  }

  private Done enter(
      ContractInfo contract, String entry, List<byte[]> arguments, Gas gas, int depth) {
    String text = entries.call(contract, entry, arguments, gas);
    gas.charge(text.length());
    Response response = read(contract, entry, text);
    byte[] data = response.data;
    for (int i = 0; i < response.messages.size(); i++) {
      byte[] replaced = send(contract.address(), i, response.messages.get(i).get(), gas, depth + 1);
      data = replaced == null ? data : replaced;
    }
    return new Done(contract.address(), text, data);
  }

  /** Adds the events, and keeps no part of the tree; see {@link Parsed}. */
  private Response read(ContractInfo contract, String entry, String text) {
    JsonNode response = Fields.parse(text);
    announce(contract, entry);
    byte[] data = null;
    try {
      data = Fields.isAbsent(response.path("data")) ? null : Fields.binary(response, "data");
      events.addOf(response, contract.address());
    } catch (Trap malformed) {
      // Version 1 did not look at these, and its contracts cannot be migrated.
      if (!contract.creator().isEmpty()) {
        throw malformed;
      }
    }
    List<Supplier<SubMessage>> messages = new ArrayList<>();
    for (JsonNode each : Fields.array(response, "messages")) {
      try {
        SubMessage message = SubMessage.of(each);
        messages.add(() -> message);
      } catch (Trap malformed) {
        // The call fails there, so the rest never runs.
        messages.add(Parsed.failing(malformed));
        break;
      }
    }
    return new Response(data, messages);
  }

  /** Returns the data of the sender's reply, if it has one. */
  private byte @Nullable [] send(String sender, int index, SubMessage message, Gas gas, int depth) {
    Gas part = new Gas(Math.min(message.gasLimit(), gas.left()));
    int firstEvent = events.size();
    ObjectNode result;
    try {
      Done done = entries.layer(() -> dispatch(sender, message.message().get(), part, depth));
      if (!message.wantsReply(true)) {
        return null;
      }
      result = message.success(done.address, done.data, events.from(firstEvent));
    } catch (Failure e) {
      events.dropFrom(firstEvent);
      // A reply at the limit could send the next message, and so go deeper without end.
      if (!message.wantsReply(false) || depth > EntryPoints.MAX_DEPTH) {
        throw e.ofMessage(index, sender);
      }
      result = Fields.object().put("error", e.shortText());
    } finally {
      gas.charge(part.used());
    }
    // The message may have migrated its sender.
    return enter(
            registry.contract(sender),
            "reply",
            List.of(message.reply(part.used(), result)),
            gas,
            depth)
        .data;
  }
}
