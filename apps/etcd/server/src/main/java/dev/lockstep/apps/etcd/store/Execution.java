package dev.lockstep.apps.etcd.store;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnsafeByteOperations;
import dev.lockstep.api.ManagedService;
import dev.lockstep.api.MessageContext;
import dev.lockstep.api.Need;
import dev.lockstep.apps.etcd.proto.Command;
import dev.lockstep.apps.etcd.proto.CommandOptions;
import dev.lockstep.apps.etcd.proto.DeferredRead;
import dev.lockstep.apps.etcd.proto.LeaseGrantRequest;
import dev.lockstep.apps.etcd.proto.LeaseLeasesResponse;
import dev.lockstep.apps.etcd.proto.LeaseTimeToLiveRequest;
import dev.lockstep.apps.etcd.proto.LeaseTimeToLiveResponse;
import dev.lockstep.apps.etcd.proto.Policy;
import dev.lockstep.apps.etcd.proto.PolicyChange;
import dev.lockstep.apps.etcd.proto.RangeQuery;
import dev.lockstep.apps.etcd.proto.RangeRequest;
import dev.lockstep.apps.etcd.proto.Reply;
import dev.lockstep.apps.etcd.proto.Tick;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;

/** Checks and executes one command. */
@NullMarked
final class Execution {
  /** A signature check costs about as much as visiting this many keys. */
  private static final int APPROVAL_COST = 5000;

  private final StoreState state;
  private final MessageContext context;
  private final Allowance allowance;
  private final ManagedService.Approvals approvals;
  private final Predicate<Need> rights;
  private final Reply.Builder reply = Reply.newBuilder();
  private CommandOptions options = CommandOptions.getDefaultInstance();

  Execution(
      StoreState state,
      MessageContext context,
      Allowance allowance,
      ManagedService.Approvals approvals) {
    this.state = state;
    this.context = context;
    this.allowance = state.scale(allowance);
    this.approvals = approvals;
    rights =
        context.permissionsOrNull() == null ? state.rules.of(context.client()) : context::allows;
  }

  Reply run(byte[] bytes) {
    Reply result = attempt(bytes);
    while (result.getError() == EtcdError.NO_SPACE.number() && state.makeRoom()) {
      allowance.restart();
      reply.clear();
      result = attempt(bytes);
    }
    return result;
  }

  private Reply attempt(byte[] bytes) {
    try {
      Command command = Command.parseFrom(bytes);
      if (!state.hasFirstRules() && command.getUnknownFields().getSerializedSize() > 0) {
        options = CommandOptions.parseFrom(command.getUnknownFields().toByteString());
      }
      dispatch(command);
      state.commit();
      if (!command.hasEvents() && !command.getRange().getContinued()) {
        reply.setRevision(state.keys.revision());
      }
      return reply.build();
    } catch (InvalidProtocolBufferException e) {
      return Reply.newBuilder().setError(EtcdError.MALFORMED.number()).build();
    } catch (EtcdException e) {
      return Reply.newBuilder().setError(e.error().number()).build();
    } finally {
      state.keys.rollBack();
    }
  }

  private void dispatch(Command command) throws InvalidProtocolBufferException {
    EtcdError.MALFORMED.unless(context.isOrdered() || isRead(command));
    switch (command.getKindCase()) {
      case TICK -> tick(command.getTick());
      case GET_POLICY -> reply.setPolicy(state.rules.policy());
      case SET_POLICY -> setPolicy(command.getSetPolicy());
      case IMPORT_PART -> {
        requireRights(command);
        Importer.apply(state, command.getImportPart(), context.client(), allowance);
      }
      default -> {
        EtcdError.IMPORTING.unless(state.importing == 0);
        EtcdError.TOO_LARGE.unless(command.getSerializedSize() <= RequestChecks.MAX_REQUEST_BYTES);
        serve(command);
      }
    }
  }

  /** Under an access policy the replica has checked them. */
  private void requireRights(Command command) {
    EtcdError.PERMISSION_DENIED.unless(
        context.permissionsOrNull() != null || Needs.of(command).stream().allMatch(rights));
  }

  private static boolean isRead(Command command) {
    return switch (command.getKindCase()) {
      case RANGE, TIME_TO_LIVE, LEASES, CHECK_WATCH, EVENTS, GET_POLICY -> true;
      case TXN -> RequestChecks.isReadOnly(command.getTxn());
      case TICK -> !command.getTick().getSubscribe();
      default -> false;
    };
  }

  private void serve(Command command) {
    switch (command.getKindCase()) {
      case RANGE -> {
        RequestChecks.check(command.getRange().getRequest());
        requireRights(command);
        range(command.getRange());
      }
      case PUT -> {
        RequestChecks.check(command.getPut());
        requireRights(command);
        transact(transaction -> reply.setPut(transaction.put(command.getPut())));
      }
      case DELETE -> {
        RequestChecks.check(command.getDelete());
        requireRights(command);
        transact(transaction -> transaction.delete(command.getDelete()).setIn(reply));
      }
      case TXN -> {
        RequestChecks.check(command.getTxn());
        requireRights(command);
        transact(transaction -> reply.setTxn(transaction.txn(command.getTxn())));
      }
      case COMPACT -> {
        requireRights(command);
        state.compact(command.getCompact().getRevision(), command.getCompact().getPhysical());
        reply.setStatus(state.status());
      }
      case GRANT -> {
        requireRights(command);
        grant(command.getGrant());
      }
      case REVOKE -> revoke(state.leases.require(command.getRevoke().getId()));
      case KEEP_ALIVE -> keepAlive(command.getKeepAlive().getId());
      case TIME_TO_LIVE -> {
        requireRights(command);
        timeToLive(command.getTimeToLive());
      }
      case LEASES -> {
        requireRights(command);
        listLeases();
      }
      case CHECK_WATCH -> requireRights(command);
      case EVENTS ->
          reply.setEvents(
              EventReader.read(state.keys, rights, allowance, command.getEvents(), oldest()));
      default -> throw new EtcdException(EtcdError.MALFORMED);
    }
  }

  private void transact(Consumer<Transaction> work) {
    Transaction transaction =
        new Transaction(state, context.client(), rights, allowance, options.getDefers());
    work.accept(transaction);
    List<DeferredRead> deferred = transaction.deferred();
    reply.addAllDeferred(deferred);
    if (!deferred.isEmpty() && options.getHolds() && context.isOrdered()) {
      reply.setHold(deferred.stream().mapToLong(DeferredRead::getRevision).min().orElseThrow());
      state.history.hold(context.client(), reply.getHold(), state.leases.clock());
    }
  }

  /** The first revision that the command may read. */
  private long oldest() {
    return options.getReadsKept() ? state.keys.floor() : state.keys.compacted();
  }

  private void range(RangeQuery query) {
    RangeRequest request = query.getRequest();
    RangeReader.checkRevision(state.keys, Math.max(0, request.getRevision()), oldest());
    EtcdError.MALFORMED.unless(options.getChanges() >= 0);
    reply.setRange(
        new RangeReader(state.keys, allowance, request, options.getChanges())
            .page(query.getReceived()));
  }

  private void tick(Tick tick) {
    if (tick.getSubscribe() && rights.test(Needs.ANY_RIGHT)) {
      state.subscribe(context.client());
    }
    if (options.getReleases() > 0 && context.isOrdered()) {
      state.history.endHold(context.client(), options.getReleases());
    }
    reply.setStatus(state.status());
  }

  private void setPolicy(PolicyChange change) throws InvalidProtocolBufferException {
    allowance.visit(APPROVAL_COST);
    EtcdError.PERMISSION_DENIED.unless(
        approvals.isApproved(
            AccessRules.statement(change.getPolicy()), change.getApproval().toByteArray()));
    Policy policy = Policy.parseFrom(change.getPolicy());
    EtcdError.SUPERSEDED.unless(policy.getSerial() == state.rules.policy().getSerial() + 1);
    // Under an access policy, other rules would have no effect.
    EtcdError.PERMISSION_DENIED.unless(
        context.permissionsOrNull() == null
            || policy.getRulesList().equals(state.rules.policy().getRulesList()));
    state.rules = new AccessRules(policy);
  }

  private void grant(LeaseGrantRequest request) {
    state.requireSpace(Leases.BYTES);
    long id = request.getId();
    Random random = context.random();
    while (id == 0 || (request.getId() == 0 && state.leases.get(id) != null)) {
      id = random.nextLong() >>> 1;
    }
    long ttl = state.grant(id, request.getTtl(), context.client()).ttl();
    reply.setLease(LeaseTimeToLiveResponse.newBuilder().setId(id).setTtl(ttl));
  }

  private void revoke(Leases.Lease lease) {
    allowance.visitInBulk(state.leases.keysOf(lease.id()).size()); // pays for the check too
    state.leases.requireControl(lease, context.client(), rights, state.scale(new Allowance()));
    state.revoke(lease);
  }

  private void keepAlive(long id) {
    Leases.Lease lease = state.leases.get(id);
    if (lease != null) {
      state.leases.requireControl(lease, context.client(), rights, allowance);
      state.leases.renew(lease);
    }
    reply.setLease(
        LeaseTimeToLiveResponse.newBuilder().setId(id).setTtl(lease == null ? 0 : lease.ttl()));
  }

  private void timeToLive(LeaseTimeToLiveRequest request) {
    LeaseTimeToLiveResponse.Builder response =
        LeaseTimeToLiveResponse.newBuilder().setId(request.getId()).setTtl(-1);
    Leases.Lease lease = state.leases.get(request.getId());
    if (lease != null) {
      response.setTtl(state.leases.remainingSeconds(lease)).setGrantedTtl(lease.ttl());
    }
    if (lease != null && request.getKeys()) {
      allowance.visitInBulk(state.leases.keysOf(lease.id()).size());
      for (byte[] key : state.leases.keysOf(lease.id())) {
        EtcdError.PERMISSION_DENIED.unless(rights.test(Need.key(Need.READ, key)));
        allowance.send(key.length);
        response.addKeys(UnsafeByteOperations.unsafeWrap(key));
      }
    }
    reply.setLease(response);
  }

  private void listLeases() {
    allowance.visitInBulk(state.leases.size());
    LeaseLeasesResponse.Builder response = LeaseLeasesResponse.newBuilder();
    state.leases.all().forEach(each -> response.addLeasesBuilder().setId(each.id()));
    reply.setLeases(response);
  }
}
