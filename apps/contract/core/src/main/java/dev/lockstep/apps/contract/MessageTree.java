package dev.lockstep.apps.contract;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.lockstep.apps.contract.wasm.Gas;
import dev.lockstep.apps.contract.wasm.LargeStack;
import dev.lockstep.apps.contract.wasm.Program;
import dev.lockstep.apps.contract.wasm.Rules;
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

  /** In wasmd, a unit of SDK gas is 140,000 of CosmWasm's, and a plain instruction costs 115. */
  private static final int GAS_PER_SDK_GAS = 140_000 / 115;

  /** So many levels fit the stack of any thread, the heap of any replica, and an error's text. */
  private static final int SHALLOW = 10;

  /** For a deeper response, which stays on the heap at up to 10 times its length. */
  private static final int GAS_PER_DEEP_BYTE = 16;

  @SuppressWarnings("ArrayRecordComponent")
  private record Done(String address, String response, byte @Nullable [] data) {}

  @SuppressWarnings("ArrayRecordComponent")
  private record Response(byte @Nullable [] data, List<Supplier<SubMessage>> messages) {}

  private final Registry registry;
  private final EntryPoints entries;
  private final Rules rules;
  private final Events events;

  MessageTree(Registry registry, EntryPoints entries) {
    this.registry = registry;
    this.entries = entries;
    rules = entries.rules();
    events = new Events(!rules.followsWasmd());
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
    if (depth > rules.messageDepth()) {
      throw new Trap("messages are nested more than " + rules.messageDepth() + " deep");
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

  /**
   * As in wasmd, the entry point is left out if both modules declare the same migrate version. From
   * version 3 on, its queries find the old code, and its messages the new.
   */
  private Done migrate(ContractInfo before, ContractMessage message, Gas gas, int depth) {
    ContractInfo after = before.with(registry.code(message.code()), before.admin());
    if (!rules.followsWasmd()) {
      registry.put(after);
    }
    OptionalLong old = entries.load(before.code(), gas).migrateVersion();
    Program next = entries.load(after.code(), gas);
    if (old.isPresent() && old.equals(next.migrateVersion())) {
      announce(registry.put(after), "migrate");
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
    String text = entries.call(after, "migrate", arguments, gas);
    if (rules.followsWasmd()) {
      // The entry point has changed the size of the storage.
      registry.put(registry.contract(after.address()).with(after.code(), after.admin()));
    }
    return follow(after, "migrate", text, gas, depth);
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
    return follow(contract, entry, entries.call(contract, entry, arguments, gas), gas, depth);
  }

  /** Takes the response of an entry point, and runs its messages. */
  private Done follow(ContractInfo contract, String entry, String text, Gas gas, int depth) {
    gas.charge((long) text.length() * (depth > SHALLOW ? GAS_PER_DEEP_BYTE : 1));
    Response response = read(contract, entry, text);
    return depth == SHALLOW
        ? LargeStack.run(() -> sendAll(contract, text, response, gas, depth))
        : sendAll(contract, text, response, gas, depth);
  }

  private Done sendAll(ContractInfo contract, String text, Response response, Gas gas, int depth) {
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
    int unit = rules.followsWasmd() ? GAS_PER_SDK_GAS : 1;
    Gas part =
        new Gas(message.gasLimit() > gas.left() / unit ? gas.left() : message.gasLimit() * unit);
    int firstEvent = events.size();
    ObjectNode result;
    try {
      Done done =
          events.sorting(
              () -> entries.layer(() -> dispatch(sender, message.message().get(), part, depth)));
      if (!message.wantsReply(true)) {
        return null;
      }
      result = message.success(done.address, done.data, events.from(firstEvent));
    } catch (Failure e) {
      events.dropFrom(firstEvent);
      // A reply at the limit could send the next message, and so go deeper without end.
      if (!message.wantsReply(false) || depth > rules.messageDepth()) {
        // More senders would push the cause out of the text.
        throw rules.followsWasmd() && depth > SHALLOW ? e : e.ofMessage(index, sender);
      }
      result = Fields.object().put("error", e.shortText());
    } finally {
      gas.charge(part.used());
    }
    // The message may have migrated its sender.
    return enter(
            registry.contract(sender),
            "reply",
            List.of(message.reply((part.used() + unit - 1) / unit, result)),
            gas,
            depth)
        .data;
  }
}
