package dev.lockstep.apps.etcd.store;

import dev.lockstep.api.BatchExecutable;
import dev.lockstep.api.ManagedService;
import dev.lockstep.api.MessageContext;
import dev.lockstep.api.Recoverable;
import dev.lockstep.api.Replier;
import dev.lockstep.api.ServiceHost;
import dev.lockstep.api.ServiceWarnings;
import dev.lockstep.api.Snapshot;
import dev.lockstep.api.StateSize;
import dev.lockstep.apps.etcd.proto.StoreStatus;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.UUID;
import org.jspecify.annotations.NullMarked;

/**
 * The replicated store. Commands and replies are the messages of {@code store.proto}. After a batch
 * with events it pushes the new revision, as 8 bytes, to the subscribed gateways.
 */
@NullMarked
public final class EtcdService
    implements BatchExecutable, Recoverable, Replier, ManagedService, StateSize, ServiceWarnings {
  private StoreState state;
  private Approvals approvals = (statement, approval) -> false;

  /** Set by a batch with events, and cleared by the first of its replies. */
  private boolean hintIsDue;

  private volatile StoreStatus published;

  /** Called by the replica. */
  public EtcdService(ServiceHost host) {
    state = new StoreState(AccessRules.initial(StoreParameters.check(host.parameters())));
    published = state.status();
  }

  @Override
  public void setApprovals(Approvals given) {
    approvals = given;
  }

  @Override
  public byte[][] executeOrdered(byte[][] commands, List<MessageContext> contexts) {
    long before = state.keys.revision();
    state.beginBatch(contexts.get(0).timestampMicros());
    byte[][] replies = new byte[commands.length][];
    long spent = 0;
    Map<UUID, Long> spentByClient = new HashMap<>();
    for (int i = 0; i < commands.length; i++) {
      UUID client = contexts.get(i).client();
      Allowance allowance = new Allowance(spent, spentByClient.getOrDefault(client, 0L));
      replies[i] = execute(commands[i], contexts.get(i), allowance);
      spent += allowance.cost();
      spentByClient.merge(client, allowance.cost(), Long::sum);
    }
    hintIsDue = state.keys.revision() != before;
    published = state.status();
    return replies;
  }

  @Override
  public byte[] executeUnordered(byte[] command, MessageContext context) {
    return execute(command, context, new Allowance());
  }

  private byte[] execute(byte[] command, MessageContext context, Allowance allowance) {
    return new Execution(state, context, allowance, approvals).run(command).toByteArray();
  }

  @Override
  public byte[] reply(MessageContext context, byte[] command, byte[] result, Outbox outbox) {
    if (hintIsDue) {
      hintIsDue = false;
      byte[] hint = ByteBuffer.allocate(Long.BYTES).putLong(state.keys.revision()).array();
      state.subscribers.keySet().forEach(gateway -> outbox.push(gateway, hint));
    }
    return result;
  }

  @Override
  public Snapshot snapshot() {
    return state.snapshot();
  }

  @Override
  public void restore(InputStream in) throws IOException {
    state = StoreState.read(in);
    published = state.status();
  }

  @Override
  public long stateBytes() {
    return published.getUsedBytes();
  }

  @Override
  public OptionalLong quotaBytes() {
    return OptionalLong.of(published.getQuotaBytes());
  }

  @Override
  public List<String> warnings() {
    return published.getImporting()
        ? List.of("the store serves nothing until 'lockstep etcd import' has finished")
        : List.of();
  }
}
