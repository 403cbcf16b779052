package dev.lockstep.apps.contract;

import dev.lockstep.api.MessageContext;
import dev.lockstep.api.ServiceHost;
import dev.lockstep.api.SortedStore;
import dev.lockstep.apps.contract.wasm.Gas;
import dev.lockstep.apps.contract.wasm.InvalidModuleException;
import dev.lockstep.apps.contract.wasm.Program;
import dev.lockstep.services.command.ByteReader;
import dev.lockstep.services.command.ByteWriter;
import dev.lockstep.services.command.RefusedException;
import dev.lockstep.services.command.Status;
import dev.lockstep.services.command.StoredQuotaService;
import java.util.HexFormat;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/** Stores WebAssembly modules and runs them as contracts. {@link ContractClient} calls it. */
@NullMarked
public final class ContractService extends StoredQuotaService {
  /** The longest message for a contract. */
  public static final int MAX_MESSAGE_BYTES = 256 << 10;

  static final int MAX_NAME_BYTES = 64;
  private static final int MAX_APPROVAL_BYTES = 8 << 10;
  private static final int CHAIN_BYTES = 8;

  private final SortedStore store;
  private final ContractParameters parameters;
  private final String chain;
  private final Programs programs;
  private final GasBudgets budgets;

  /** Called by the replica. */
  public ContractService(ServiceHost host) {
    super(host, Operation.FORMAT, "contract");
    store = host.store();
    parameters = ContractParameters.of(host.parameters());
    chain = "lockstep-" + HexFormat.of().formatHex(host.cluster(), 0, CHAIN_BYTES);
    programs = new Programs(store);
    budgets = new GasBudgets(store);
  }

  @Override
  protected void execute(int number, ByteReader command, MessageContext context, ByteWriter reply)
      throws RefusedException {
    if (number >= Operation.values().length) {
      throw unknownOperation(number);
    }
    Operation operation = Operation.values()[number];
    if (operation != Operation.QUERY && operation != Operation.GET_DEPLOYERS) {
      mustBeOrdered(context.isOrdered());
    }
    switch (operation) {
      case STORE -> store(command, context).writeTo(reply);
      case INSTANTIATE, EXECUTE, QUERY -> call(operation, command, context).writeTo(reply);
      case GET_DEPLOYERS -> {
        command.end();
        deployers().writeTo(reply);
      }
      case SET_DEPLOYERS -> reply.flag(setDeployers(command));
    }
  }

  /** The bytes of a call do not show whether the contract will delete. */
  @Override
  protected boolean mayUseReserve(int operation, ByteReader fields) throws RefusedException {
    if (operation >= Operation.values().length) {
      return super.mayUseReserve(operation, fields);
    }
    return switch (Operation.values()[operation]) {
      case QUERY, GET_DEPLOYERS, SET_DEPLOYERS -> true;
      case STORE, INSTANTIATE, EXECUTE -> false;
    };
  }

  private Deployers deployers() throws RefusedException {
    byte[] stored = store.get(Keys.DEPLOYERS);
    return stored == null ? Deployers.NONE : Deployers.read(new ByteReader(stored));
  }

  private boolean setDeployers(ByteReader command) throws RefusedException {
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

  private Result store(ByteReader command, MessageContext context) throws RefusedException {
    byte[] code = command.bytes(Program.MAX_BYTES);
    command.end();
    if (!deployers().clients().contains(context.client())) {
      return Result.failure(
          Result.Kind.FORBIDDEN, "the managers have not named this client as a deployer");
    }
    return metered(
        context,
        new Gas(Gas.MAX),
        gas -> {
          gas.charge(Gas.MAX); // parsing takes as long as the dearest call
          try {
            Program.of(code);
          } catch (InvalidModuleException e) {
            return Result.failure(Result.Kind.INVALID_MODULE, String.valueOf(e.getMessage()));
          }
          String hash = Programs.hash(code);
          programs.add(hash, code);
          return new Result(Result.Kind.OK, hash, "", 0);
        });
  }

  private Result call(Operation operation, ByteReader command, MessageContext context)
      throws RefusedException {
    String name = command.string(MAX_NAME_BYTES);
    byte[] message = command.bytes(MAX_MESSAGE_BYTES);
    long limit = command.i64();
    command.end();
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

  /** Runs the work if its client has gas left in this second, and counts what it uses. */
  private Result metered(MessageContext context, Gas gas, Function<Gas, Result> work)
      throws RefusedException {
    if (budgets.used(context) >= parameters.clientGas()) {
      return Result.failure(
          Result.Kind.THROTTLED,
          "this client has used its " + parameters.clientGas() + " gas for this second");
    }
    Result result = keptIfOk(() -> work.apply(gas));
    changeBeyondQuota(() -> budgets.add(context, gas.used()));
    return result.withGas(gas.used());
  }

  private Result keptIfOk(Supplier<Result> work) {
    Result[] result = new Result[1];
    try {
      change(
          () -> {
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
