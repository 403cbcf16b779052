package dev.lockstep.apps.etcd.store;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnsafeByteOperations;
import dev.lockstep.api.ManagedService;
import dev.lockstep.api.MessageContext;
import dev.lockstep.apps.etcd.proto.Command;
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
import java.util.Random;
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
  private final Rights rights;
  private final Reply.Builder reply = Reply.newBuilder();

  Execution(
      StoreState state,
      MessageContext context,
      Allowance allowance,
      ManagedService.Approvals approvals) {
    this.state = state;
    this.context = context;
    this.allowance = allowance;
    this.approvals = approvals;
    rights = state.rules.of(context.client());
  }

  Reply run(byte[] bytes) {
    try {
      Command command = Command.parseFrom(bytes);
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
        EtcdError.PERMISSION_DENIED.unless(rights.compact && rights.write.covers(KeyRange.ALL));
        Importer.apply(state, command.getImportPart(), context.client(), allowance);
      }
      default -> {
        EtcdError.IMPORTING.unless(state.importing == 0);
        EtcdError.TOO_LARGE.unless(command.getSerializedSize() <= RequestChecks.MAX_REQUEST_BYTES);
        serve(command);
      }
    }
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
      case RANGE -> range(command.getRange());
      case PUT -> {
        RequestChecks.check(command.getPut());
        rights.require(command.getPut());
        reply.setPut(transaction().put(command.getPut()));
      }
      case DELETE -> {
        RequestChecks.check(command.getDelete());
        rights.require(command.getDelete());
        reply.setDelete(transaction().delete(command.getDelete()));
      }
      case TXN -> {
        RequestChecks.check(command.getTxn());
        rights.require(command.getTxn());
        reply.setTxn(transaction().txn(command.getTxn()));
      }
      case COMPACT -> {
        EtcdError.PERMISSION_DENIED.unless(rights.compact);
        state.keys.compact(command.getCompact().getRevision());
        reply.setStatus(state.status());
      }
      case GRANT -> grant(command.getGrant());
      case REVOKE -> revoke(state.leases.require(command.getRevoke().getId()));
      case KEEP_ALIVE -> keepAlive(command.getKeepAlive().getId());
      case TIME_TO_LIVE -> timeToLive(command.getTimeToLive());
      case LEASES -> listLeases();
      case CHECK_WATCH ->
          rights.requireRead(
              command.getCheckWatch().getKey(), command.getCheckWatch().getRangeEnd());
      case EVENTS ->
          reply.setEvents(EventReader.read(state.keys, rights, allowance, command.getEvents()));
      default -> throw new EtcdException(EtcdError.MALFORMED);
    }
  }

  private Transaction transaction() {
    return new Transaction(state, context.client(), rights, allowance);
  }

  private void range(RangeQuery query) {
    RangeRequest request = query.getRequest();
    RequestChecks.check(request);
    rights.requireRead(request.getKey(), request.getRangeEnd());
    RangeReader.checkRevision(state.keys, Math.max(0, request.getRevision()));
    reply.setRange(new RangeReader(state.keys, allowance, request).page(query.getReceived()));
  }

  private void tick(Tick tick) {
    if (tick.getSubscribe() && rights.any) {
      state.subscribe(context.client());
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
    state.rules = new AccessRules(policy);
  }

  private void grant(LeaseGrantRequest request) {
    EtcdError.PERMISSION_DENIED.unless(rights.write.isNotEmpty());
    state.requireSpace(Leases.BYTES);
    long id = request.getId();
    Random random = context.random();
    while (id == 0 || (request.getId() == 0 && state.leases.get(id) != null)) {
      id = random.nextLong() >>> 1;
    }
    long ttl = state.leases.grant(id, request.getTtl(), context.client()).ttl();
    reply.setLease(LeaseTimeToLiveResponse.newBuilder().setId(id).setTtl(ttl));
  }

  private void revoke(Leases.Lease lease) {
    allowance.visit(state.leases.keysOf(lease.id()).size()); // pays for the check too
    state.leases.requireControl(lease, context.client(), rights, new Allowance());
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
    EtcdError.PERMISSION_DENIED.unless(rights.any);
    LeaseTimeToLiveResponse.Builder response =
        LeaseTimeToLiveResponse.newBuilder().setId(request.getId()).setTtl(-1);
    Leases.Lease lease = state.leases.get(request.getId());
    if (lease != null) {
      response.setTtl(state.leases.remainingSeconds(lease)).setGrantedTtl(lease.ttl());
    }
    if (lease != null && request.getKeys()) {
      allowance.visit(state.leases.keysOf(lease.id()).size());
      for (byte[] key : state.leases.keysOf(lease.id())) {
        EtcdError.PERMISSION_DENIED.unless(rights.read.contains(key));
        allowance.send(key.length);
        response.addKeys(UnsafeByteOperations.unsafeWrap(key));
      }
    }
    reply.setLease(response);
  }

  private void listLeases() {
    EtcdError.PERMISSION_DENIED.unless(rights.any);
    allowance.visit(state.leases.size());
    LeaseLeasesResponse.Builder response = LeaseLeasesResponse.newBuilder();
    state.leases.all().forEach(each -> response.addLeasesBuilder().setId(each.id()));
    reply.setLeases(response);
  }
}
