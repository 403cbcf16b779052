package dev.lockstep.apps.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.lockstep.api.Invoker;
import dev.lockstep.api.ManagedService;
import dev.lockstep.api.MessageContext;
import dev.lockstep.api.ServiceHost;
import dev.lockstep.apps.etcd.gateway.Gateway;
import dev.lockstep.apps.etcd.gateway.StoreClient;
import dev.lockstep.apps.etcd.proto.Command;
import dev.lockstep.apps.etcd.proto.Tick;
import dev.lockstep.apps.etcd.store.EtcdService;
import dev.lockstep.apps.etcd.store.StoreParameters;
import dev.lockstep.config.ReservedParameters;
import dev.lockstep.testkit.TestClock;
import dev.lockstep.testkit.TestContexts;
import dev.lockstep.testkit.TestHost;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/** One service object with real gateways in front of it, and no replication. */
final class DirectStore implements AutoCloseable {
  static final byte[] APPROVAL = {42};

  final TestClock clock = new TestClock();
  final TestContexts contexts = new TestContexts(clock);
  private final ServiceHost host;
  private final Map<UUID, Gateway> gateways = new HashMap<>();
  private final List<Connection> connections = new ArrayList<>();
  EtcdService service;

  /** Runs before each read that is not ordered. */
  volatile Consumer<Command> beforeRead = command -> {};

  volatile boolean dropsPushes;

  /** The version of the group's rules. */
  volatile int rules = 2;

  /** The bytes of all commands that were read without being ordered. */
  final AtomicLong bytesAsked = new AtomicLong();

  DirectStore(String quota) {
    this(Map.of(StoreParameters.QUOTA, quota));
  }

  DirectStore(Map<String, String> parameters) {
    this(new TestHost(parameters));
  }

  DirectStore(ServiceHost host) {
    this.host = host;
    service = newService();
  }

  /** With the layout of a store on disk. */
  static DirectStore onDisk(String quota) {
    return new DirectStore(
        Map.of(StoreParameters.QUOTA, quota, ReservedParameters.STORE, ReservedParameters.DISK));
  }

  EtcdService newService() {
    EtcdService made = new EtcdService(host);
    made.setApprovals(
        new ManagedService.Approvals() {
          @Override
          public boolean isApproved(byte[] statement, byte[] approval) {
            return Arrays.equals(approval, APPROVAL);
          }

          @Override
          public int rulesVersion() {
            return rules;
          }
        });
    return made;
  }

  Connection connect(int client) throws IOException {
    return connect(client, Connection.anyPort());
  }

  synchronized Connection connect(int client, Gateway.Options options) throws IOException {
    UUID id = new UUID(0, client);
    if (!gateways.containsKey(id)) {
      gateways.put(id, Connection.gateway(invoker(id), client, options));
    }
    connections.add(new Connection(gateways.get(id).port()));
    return connections.get(connections.size() - 1);
  }

  /** Orders one batch, this much later. */
  void pass(int seconds) {
    clock.advance(Duration.ofSeconds(seconds));
    client(1).write(Command.newBuilder().setTick(Tick.getDefaultInstance())).join();
  }

  StoreClient client(int client) {
    return new StoreClient(invoker(new UUID(0, client)));
  }

  synchronized byte[][] batch(UUID client, byte[]... commands) {
    List<MessageContext> batch = contexts.batch(Collections.nCopies(commands.length, client));
    byte[][] replies = service.executeOrdered(commands, batch);
    service.reply(
        batch.get(0),
        commands[0],
        replies[0],
        (to, push) -> {
          if (!dropsPushes && gateways.containsKey(to)) {
            gateways.get(to).hint(Connection.LOGIN, push);
          }
        });
    return replies;
  }

  synchronized byte[] read(UUID client, byte[] command) {
    try {
      beforeRead.accept(Command.parseFrom(command));
    } catch (InvalidProtocolBufferException e) {
      // the service must refuse it
    }
    bytesAsked.addAndGet(command.length);
    return service.executeUnordered(command, contexts.unordered(client));
  }

  synchronized byte[] snapshot() throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    service.snapshot().writeTo(out);
    return out.toByteArray();
  }

  /** Goes on with a new service object that has restored the state. */
  synchronized void reload() throws IOException {
    long bytes = service.stateBytes();
    restore(snapshot());
    assertThat(service.stateBytes()).isEqualTo(bytes);
  }

  synchronized void restore(byte[] snapshot) throws IOException {
    service = newService();
    service.restore(new ByteArrayInputStream(snapshot));
    assertThat(Arrays.mismatch(snapshot(), snapshot)).isNegative();
  }

  Invoker invoker(UUID client) {
    return new Invoker() {
      @Override
      public CompletableFuture<byte[]> invokeOrderedAsync(byte[] command) {
        return CompletableFuture.completedFuture(invokeOrdered(command));
      }

      @Override
      public CompletableFuture<byte[]> invokeUnorderedAsync(byte[] command) {
        return CompletableFuture.completedFuture(invokeUnordered(command));
      }

      @Override
      public byte[] invokeOrdered(byte[] command) {
        return batch(client, command)[0];
      }

      @Override
      public byte[] invokeUnordered(byte[] command) {
        return read(client, command);
      }
    };
  }

  @Override
  public void close() {
    connections.forEach(Connection::close);
    gateways.values().forEach(Gateway::close);
  }
}
