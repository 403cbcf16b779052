package dev.lockstep.apps.contract;

import dev.lockstep.api.CallKind;
import dev.lockstep.api.ClientIdentity;
import dev.lockstep.api.MessageContext;
import dev.lockstep.api.Need;
import dev.lockstep.api.ServiceHost;
import dev.lockstep.api.ServiceWarnings;
import dev.lockstep.api.SortedStore;
import dev.lockstep.api.VersionedService;
import dev.lockstep.apps.contract.wasm.Gas;
import dev.lockstep.apps.contract.wasm.InvalidModuleException;
import dev.lockstep.apps.contract.wasm.Program;
import dev.lockstep.apps.contract.wasm.Rules;
import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.services.command.ByteReader;
import dev.lockstep.services.command.ByteWriter;
import dev.lockstep.services.command.RefusedException;
import dev.lockstep.services.command.Status;
import dev.lockstep.services.command.StoredQuotaService;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/** Stores WebAssembly modules and runs them as contracts. {@link ContractClient} calls it. */
@NullMarked
public final class ContractService extends StoredQuotaService
    implements VersionedService, ServiceWarnings {
  /** The newest version. {@link Rules} says what each one changes. */
  public static final int VERSION = 3;

  /** The longest message for a contract. */
  public static final int MAX_MESSAGE_BYTES = 1 << 20;

  /** The right to store code. */
  public static final String DEPLOY = "deploy";

  private static final int MAX_MESSAGE_BYTES_BEFORE_3 = 256 << 10;

  static final int MAX_NAME_BYTES = 64;
  private static final int MAX_APPROVAL_BYTES = 8 << 10;
  private static final int CHAIN_BYTES = 8;
  private static final int GAS_PER_PARSED_BYTE = 16;
  private static final int QUERY_GAS_STEP = 1_000;

  private final SortedStore store;
  private final ContractParameters parameters;
  private final String chain;
  private final Programs programs;
  private final Registry registry;
  private final ContractLimits firstLimits;

  /** Called by the replica. */
  public ContractService(ServiceHost host) {
    super(host, Operation.FORMAT, "contract");
    store = host.store();
    parameters = ContractParameters.of(host.parameters());
    chain = "lockstep-" + HexFormat.of().formatHex(host.cluster(), 0, CHAIN_BYTES);
    programs = new Programs(store);
    registry = new Registry(store, programs);
    firstLimits = ContractLimits.first(host.parameters());
  }

  @Override
  public int version() {
    return VERSION;
  }

  @Override
  public void onUpgrade(int version) {
    try {
      if (!Rules.of(version - 1).hasMessages()) {
        changeBeyondQuota(registry::numberAll);
      } else if (store.get(Keys.LIMITS) == null) {
        // The gas of a new group would not fit this group's request timeout.
        changeBeyondQuota(
            () -> store.put(Keys.LIMITS, firstLimits.writeTo(new ByteWriter()).toByteArray()));
      }
    } catch (RefusedException e) {
      throw new IllegalStateException("a migration refuses nothing", e);
    }
  }

  @Override
  public List<String> warnings() {
    return programs.hasEvicted()
        ? List.of(
            "its heap cannot keep the modules in use compiled, so calls are slow; give it 400 times their size")
        : List.of();
  }

  private static boolean isFirstVersion(MessageContext context) {
    return !rules(context).hasMessages();
  }

  private static Rules rules(MessageContext context) {
    return Rules.of(context.serviceVersion());
  }

  private static int messageBytes(MessageContext context) {
    return rules(context).followsWasmd() ? MAX_MESSAGE_BYTES : MAX_MESSAGE_BYTES_BEFORE_3;
  }

  /** A contract can call any other, so no need is narrower than all keys. */
  @Override
  protected List<Need> needs(int operation, ByteReader fields, CallKind kind) {
    if (operation >= Operation.values().length) {
      return kind.defaultNeeds();
    }
    return switch (Operation.values()[operation]) {
      case STORE -> List.of(Need.all(DEPLOY));
      case INSTANTIATE, EXECUTE, SEND -> List.of(Need.all(Need.WRITE));
      case QUERY, ASK, CONTRACTS, CODES, MODULE, IS_KNOWN -> List.of(Need.all(Need.READ));
      case GET_DEPLOYERS, SET_DEPLOYERS, GET_LIMITS, SET_LIMITS -> List.of();
    };
  }

  @Override
  protected void execute(int number, ByteReader command, MessageContext context, ByteWriter reply)
      throws RefusedException {
    if (number >= Operation.values().length
        || !Operation.values()[number].isIn(context.serviceVersion())) {
      throw unknownOperation(number);
    }
    Operation operation = Operation.values()[number];
    if (operation.isOrdered()) {
      mustBeOrdered(context.isOrdered());
    }
    switch (operation) {
      case STORE -> store(command, context).writeTo(reply);
      case INSTANTIATE, EXECUTE, QUERY, ASK -> call(operation, command, context).writeTo(reply);
      case GET_DEPLOYERS -> {
        command.end();
        deployers().writeTo(reply);
      }
      case SET_DEPLOYERS -> reply.flag(setDeployers(command, context));
      case SEND -> {
        ContractMessage message = ContractMessage.read(command, messageBytes(context));
        long limit = command.i64();
        command.end();
        Result result = send(message, limit, context);
        result.writeTo(reply);
        reply.text(result.events()).text(result.data());
      }
      case GET_LIMITS -> limits(context).writeTo(reply);
      case SET_LIMITS -> reply.flag(setLimits(command, context));
      case CONTRACTS -> registry.writeContracts(command.string(MAX_NAME_BYTES), reply);
      case CODES -> registry.writeCodes(command.i64(), reply);
      case MODULE ->
          reply.bytes(
              Objects.requireNonNullElse(
                  store.get(Keys.module(command.string(MAX_NAME_BYTES))), new byte[0]));
      case IS_KNOWN -> {
        String address = command.string(MAX_NAME_BYTES);
        reply.flag(registry.isContract(address) || store.length(Keys.caller(address)) >= 0);
      }
    }
    command.end();
  }

  /** The bytes of a call do not show whether the contract will delete. */
  @Override
  protected boolean mayUseReserve(int operation, ByteReader fields) throws RefusedException {
    if (operation >= Operation.values().length) {
      return super.mayUseReserve(operation, fields);
    }
    return !Operation.values()[operation].isCall();
  }

  private Deployers deployers() throws RefusedException {
    byte[] stored = store.get(Keys.DEPLOYERS);
    return stored == null ? Deployers.NONE : Deployers.read(new ByteReader(stored));
  }

  private boolean setDeployers(ByteReader command, MessageContext context) throws RefusedException {
    if (context.permissionsOrNull() != null) {
      throw new RefusedException(
          Status.MALFORMED, "The access policy names the deployers; see 'lockstep grant'.");
    }
    Deployers next = Deployers.read(command);
    byte[] approval = command.bytes(MAX_APPROVAL_BYTES);
    command.end();
    if (next.serial() != deployers().serial() + 1 || !isApproved(next.statement(), approval)) {
      return false;
    }
    changeBeyondQuota(
        () -> store.put(Keys.DEPLOYERS, next.writeTo(new ByteWriter()).toByteArray()));
    return true;
  }

  private ContractLimits limits(MessageContext context) throws RefusedException {
    byte[] stored = store.get(Keys.LIMITS);
    if (stored != null) {
      return ContractLimits.read(new ByteReader(stored));
    }
    return rules(context).followsWasmd() ? firstLimits.withGasForASwap() : firstLimits;
  }

  private boolean setLimits(ByteReader command, MessageContext context) throws RefusedException {
    ContractLimits next = ContractLimits.read(command);
    byte[] approval = command.bytes(MAX_APPROVAL_BYTES);
    command.end();
    if (next.serial() != limits(context).serial() + 1 || !isApproved(next.statement(), approval)) {
      return false;
    }
    changeBeyondQuota(() -> store.put(Keys.LIMITS, next.writeTo(new ByteWriter()).toByteArray()));
    return true;
  }

  private Result store(ByteReader command, MessageContext context) throws RefusedException {
    byte[] code = command.bytes(rules(context).moduleBytes());
    command.end();
    if (context.permissionsOrNull() == null && !deployers().clients().contains(context.client())) {
      return Result.failure(
          Result.Kind.FORBIDDEN, "the managers have not named this client as a deployer");
    }
    boolean isFirst = isFirstVersion(context);
    long parsing = Gas.MAX + (isFirst ? 0 : (long) GAS_PER_PARSED_BYTE * code.length);
    long mostBytes = limits(context).codeBytes();
    return metered(
        context,
        new Gas(parsing),
        gas -> {
          gas.charge(parsing);
          try {
            Program.of(code, rules(context));
          } catch (InvalidModuleException e) {
            return Result.failure(Result.Kind.INVALID_MODULE, String.valueOf(e.getMessage()));
          }
          String hash = Programs.hash(code);
          boolean isNew = programs.size(hash) < 0;
          programs.add(hash, code);
          if (!isFirst && isNew && registry.register(hash) > mostBytes) {
            return Result.failure(
                Result.Kind.FULL,
                "all stored code would exceed the limit of "
                    + mostBytes
                    + " bytes, which the managers set with 'lockstep contract limits'");
          }
          return new Result(Result.Kind.OK, hash, "", 0);
        });
  }

  private Result call(Operation operation, ByteReader command, MessageContext context)
      throws RefusedException {
    String name = command.string(MAX_NAME_BYTES);
    byte[] message = command.bytes(messageBytes(context));
    long limit = command.i64();
    command.end();
    if (!isFirstVersion(context)) {
      return switch (operation) {
        case INSTANTIATE ->
            send(
                new ContractMessage(
                    ContractMessage.Kind.INSTANTIATE, "", name, new Bytes(message), "", ""),
                limit,
                context);
        case EXECUTE ->
            send(
                new ContractMessage(
                    ContractMessage.Kind.EXECUTE, name, "", new Bytes(message), "", ""),
                limit,
                context);
        case QUERY -> query(name, message, limit, context).withGas(0);
        default -> query(name, message, limit, context);
      };
    }
    if (limit < 1 || limit > Gas.MAX) {
      throw new RefusedException(
          Status.MALFORMED, "The gas of a call must be 1 to " + Gas.MAX + ".");
    }
    Function<Gas, Result> work =
        gas -> {
          ContractCall call =
              new ContractCall(store, programs, chain, parameters.storageBytes(), context, gas);
          return operation == Operation.INSTANTIATE
              ? call.instantiate(name, message)
              : call.call(operation, name, message);
        };
    // The replica throttles unordered queries by their time.
    Result result =
        context.isOrdered() ? metered(context, new Gas(limit), work) : work.apply(new Gas(limit));
    // Replicas answer a query at different heights, which changes its gas but seldom its result.
    return operation == Operation.QUERY ? result.withGas(0) : result;
  }

  private Result send(ContractMessage message, long limit, MessageContext context)
      throws RefusedException {
    String sender = new ClientIdentity(context.client()).toString();
    MessageTree tree = new MessageTree(registry, entryPoints(context));
    Result result =
        metered(
            context, gas(limit, limits(context).callGas()), gas -> tree.run(sender, message, gas));
    if (result.isOk() && store.length(Keys.caller(sender)) < 0) {
      changeBeyondQuota(() -> store.put(Keys.caller(sender), new byte[0]));
    }
    return result;
  }

  /** The gas is rounded up, so that replicas at different heights usually report the same. */
  private Result query(String address, byte[] message, long limit, MessageContext context)
      throws RefusedException {
    Gas gas = gas(limit, limits(context).queryGas());
    EntryPoints entries = entryPoints(context);
    Function<Gas, Result> work = same -> entries.query(address, message, gas);
    Result result = context.isOrdered() ? metered(context, gas, work) : work.apply(gas);
    return result.withGas((gas.used() + QUERY_GAS_STEP - 1) / QUERY_GAS_STEP * QUERY_GAS_STEP);
  }

  private EntryPoints entryPoints(MessageContext context) throws RefusedException {
    return new EntryPoints(
        registry,
        context,
        chain,
        Math.min(limits(context).storageBytes(), quotaBytes().orElse(Long.MAX_VALUE) / 2));
  }

  private static Gas gas(long wanted, long most) throws RefusedException {
    if (wanted < 0 || wanted > most) {
      throw new RefusedException(Status.MALFORMED, "The gas must be at most " + most + ".");
    }
    return new Gas(wanted == 0 ? most : wanted);
  }

  /** Runs the work if its client has gas left in this second, and counts what it uses. */
  private Result metered(MessageContext context, Gas gas, Function<Gas, Result> work)
      throws RefusedException {
    long clientGas = isFirstVersion(context) ? parameters.clientGas() : limits(context).clientGas();
    GasBudgets budgets =
        new GasBudgets(store, rules(context).followsWasmd() ? clientGas : Long.MAX_VALUE);
    if (budgets.used(context) >= clientGas) {
      return Result.failure(
          Result.Kind.THROTTLED, "this client has used its " + clientGas + " gas for this second");
    }
    Result result = keptIfOk(() -> work.apply(gas));
    changeBeyondQuota(() -> budgets.add(context, gas.used()));
    return result.withGas(gas.used());
  }

  private Result keptIfOk(Supplier<Result> work) {
    Result[] result = new Result[1];
    try {
      change(() -> {
        result[0] = work.get();
        if (!result[0].isOk()) {
          throw new RefusedException(Status.MALFORMED, "undone");
        }
      });
    } catch (RefusedException e) {
      if (e.status() == Status.QUOTA_EXCEEDED) {
        return Result.failure(Result.Kind.FULL, "the group's state would exceed its quota");
      }
    }
    return result[0];
  }
}
