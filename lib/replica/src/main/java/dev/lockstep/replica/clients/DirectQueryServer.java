package dev.lockstep.replica.clients;

import dev.lockstep.api.Attesting;
import dev.lockstep.api.CallKind;
import dev.lockstep.api.DirectQueries;
import dev.lockstep.api.ForbiddenException;
import dev.lockstep.api.MessageContext;
import dev.lockstep.config.Units;
import dev.lockstep.crypto.NoteKey;
import dev.lockstep.crypto.ReplicaSigner;
import dev.lockstep.network.wire.BuildQuery;
import dev.lockstep.network.wire.DirectQuery;
import dev.lockstep.network.wire.HealthQuery;
import dev.lockstep.network.wire.ProgressQuery;
import dev.lockstep.network.wire.ServiceRange;
import dev.lockstep.network.wire.StatusQuery;
import dev.lockstep.network.wire.VersionsQuery;
import dev.lockstep.network.wire.WatchQuery;
import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.protocol.message.Endorsement;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.message.Request;
import dev.lockstep.protocol.port.Transport;
import dev.lockstep.protocol.replica.Replica;
import dev.lockstep.protocol.view.Limits;
import dev.lockstep.replica.ServiceReplica;
import dev.lockstep.replica.execution.NoteSigner;
import dev.lockstep.replica.execution.ServiceExecutor;
import dev.lockstep.replica.execution.ServiceFailures;
import dev.lockstep.replica.execution.ServiceWork;
import dev.lockstep.replica.health.ServiceWatch;
import dev.lockstep.replica.health.StatusPage;
import dev.lockstep.replica.health.StatusReport;
import dev.lockstep.replica.runtime.ProtocolLoop;
import dev.lockstep.replica.runtime.ReplicaCounters;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Answers the direct queries of clients and peers. A query is admitted on the thread that read it,
 * passes the protocol loop, waits with the reads for the service, and is answered from the loop.
 * Signatures are made on a worker thread.
 */
@NullMarked
public final class DirectQueryServer {
  private static final int MAX_QUERY_BYTES = 64 << 10;

  /** However many clients ask, the protocol loop makes only one status in this time. */
  private static final long STATUS_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  private final Object service;
  private final boolean signs;
  private final ProtocolLoop protocol;
  private final ServiceExecutor executor;
  private final ServiceWatch watch;
  private final StatusReport status;
  private final StatusPage page;
  private final Transport out;
  private final NoteSigner notes;
  private final Executor worker;
  private final ServiceFailures failures;
  private final DirectQuerySlots slots = new DirectQuerySlots();

  /** Watches last for seconds, so they take no room from other queries. */
  private final DirectQuerySlots watchSlots = new DirectQuerySlots();

  private final boolean watches;
  private DirectQuery.Answer lastStatus = DirectQuery.Answer.later();
  private long lastStatusAt = System.nanoTime() - STATUS_NANOS;

  /** Answers leave through {@code out}, where a test's interceptor sees them like any reply. */
  public DirectQueryServer(
      ServiceReplica.Builder given,
      ProtocolLoop protocol,
      ServiceExecutor executor,
      ServiceWatch watch,
      StatusReport status,
      StatusPage page,
      Transport out,
      Executor worker,
      ReplicaCounters counters) {
    service = given.service;
    signs = NoteSigner.isAllowed(given.cluster, given.settings);
    // A verifier must see each read first.
    watches = executor.canWatch() && given.requestVerifier == null;
    this.protocol = protocol;
    this.executor = executor;
    this.watch = watch;
    this.status = status;
    this.page = page;
    this.out = out;
    this.worker = worker;
    notes = new NoteSigner(given.cluster.domains().now(), new ReplicaSigner(given.credentials));
    failures = new ServiceFailures(given.settings.id(), counters, System::nanoTime);
  }

  /** Throws {@link IllegalArgumentException} if a reply could not hold the service's answers. */
  public static void requireRoom(Object service, Limits limits) {
    if ((service instanceof DirectQueries || service instanceof Attesting)
        && limits.replyCacheBytes() <= DirectQueries.MAX_ANSWER_BYTES) {
      throw new IllegalArgumentException(
          "limits.reply-cache-bytes is %s, but a service with direct queries needs more than 1 MiB"
              .formatted(Units.SIZE.format(limits.replyCacheBytes())));
    }
  }

  /** Returns null unless the frame is a direct query within the limit. */
  public static @Nullable DirectQuery decode(byte[] frame) {
    return DirectQuery.decode(frame, MAX_QUERY_BYTES);
  }

  /** Whether the identity stands for a replica. No key has such a digest. */
  public static boolean isPeer(ClientId client) {
    return client.high() == 0;
  }

  /**
   * Takes a query. Any thread.
   *
   * @param claims what the client's connection has proved
   * @return null, or the reply that turns the query away. The caller sends that reply, and slows
   *     the sender down
   */
  public Message.@Nullable Reply offer(
      ClientId client, @Nullable Endorsement claims, DirectQuery query) {
    String refusal = refusal(query);
    if (refusal != null) {
      return query.reply(protocol.view().id(), DirectQuery.Answer.refused(refusal));
    } else if (!slotsOf(query).take(client, query.query().length())) {
      return query.busy(protocol.view().id());
    }
    protocol.post(new Call(client, claims, query)::begin);
    return null;
  }

  private static boolean isWatch(DirectQuery query) {
    return !query.attest() && WatchQuery.isOne(query.query().array());
  }

  private DirectQuerySlots slotsOf(DirectQuery query) {
    return isWatch(query) ? watchSlots : slots;
  }

  private @Nullable String refusal(DirectQuery query) {
    if (isWatch(query)) {
      return watches ? null : "its service's reads cannot be watched";
    } else if (!query.attest()) {
      return service instanceof DirectQueries
              || asks(query, HealthQuery.QUESTION)
              || asks(query, StatusQuery.QUESTION)
              || asks(query, ProgressQuery.QUESTION)
              || asks(query, ServiceRange.QUESTION)
              || asks(query, BuildQuery.QUESTION)
              || asks(query, VersionsQuery.QUESTION)
          ? null
          : "its service answers no direct queries";
    } else if (!(service instanceof Attesting)) {
      return "its service attests nothing";
    }
    // Otherwise a power failure could undo what was signed, and two histories would be attested.
    return signs ? null : "only durable replicas of a Byzantine group sign";
  }

  private static boolean asks(DirectQuery query, Bytes question) {
    return !query.attest() && query.query().equals(question);
  }

  private DirectQuery.Answer statusForClients() {
    if (System.nanoTime() - lastStatusAt >= STATUS_NANOS) {
      byte[] answer =
          StatusQuery.encode(page.forClients(status.onLoop(), status::groupNow).toString());
      lastStatus =
          answer.length
                  < Math.min(
                      StatusQuery.MAX_ANSWER_BYTES, protocol.view().limits().replyCacheBytes())
              ? new DirectQuery.Answer(DirectQuery.Status.ANSWERED, answer)
              : DirectQuery.Answer.refused("its status does not fit into a reply");
      lastStatusAt = System.nanoTime();
    }
    return lastStatus;
  }

  /** An admitted query, from the read queue to its reply. */
  public final class Call {
    private final ClientId client;
    private final @Nullable Endorsement claims;
    private final DirectQuery query;

    private Call(ClientId client, @Nullable Endorsement claims, DirectQuery query) {
      this.claims = claims;
      this.client = client;
      this.query = query;
    }

    private void begin(Replica core) {
      if (asks(query, HealthQuery.QUESTION)) {
        finish(new DirectQuery.Answer(DirectQuery.Status.ANSWERED, status.summary(core).encode()));
        return;
      } else if (asks(query, StatusQuery.QUESTION)) {
        finish(statusForClients());
        return;
      } else if (asks(query, ProgressQuery.QUESTION)) {
        finish(new DirectQuery.Answer(DirectQuery.Status.ANSWERED, status.progress().encode()));
        return;
      } else if (asks(query, ServiceRange.QUESTION)) {
        finish(
            new DirectQuery.Answer(DirectQuery.Status.ANSWERED, watch.versions().range().encode()));
        return;
      } else if (asks(query, BuildQuery.QUESTION)) {
        finish(
            new DirectQuery.Answer(
                DirectQuery.Status.ANSWERED, BuildQuery.encode(watch.versions().build())));
        return;
      } else if (asks(query, VersionsQuery.QUESTION)) {
        finish(new DirectQuery.Answer(DirectQuery.Status.ANSWERED, watch.inForce().get().encode()));
        return;
      }
      if (core.status().isTentative()) {
        finish(DirectQuery.Answer.later());
        return;
      }
      Request read =
          new Request(Request.Kind.UNORDERED, client, 0, query.id(), query.query(), Bytes.EMPTY);
      executor.submit(
          List.of(new ServiceWork.Query(client, read, 0, this, claims, protocol.view())));
    }

    /**
     * Asks the service, on its thread. Returns the length of the answer.
     *
     * @param refusals says why the caller may not ask, or gives null
     * @param verified false from the start of an install, which the core learns of only at its end
     */
    public int execute(
        MessageContext context,
        BiFunction<byte[], CallKind, @Nullable String> refusals,
        BooleanSupplier verified) {
      if (isWatch(query) && verified.getAsBoolean()) {
        watch(context, refusals);
        return 0;
      }
      DirectQuery.Answer given = verified.getAsBoolean() ? ask(context, refusals) : null;
      // The service may have lost its state in this very query.
      DirectQuery.Answer answer =
          given != null && verified.getAsBoolean() ? given : DirectQuery.Answer.later();
      protocol.post(core -> onExecuted(core, context.instance(), answer));
      return answer.payload().length;
    }

    private void watch(
        MessageContext context, BiFunction<byte[], CallKind, @Nullable String> refusals) {
      byte[] read = WatchQuery.read(query.query().array());
      CompletableFuture<Void> change =
          refusals.apply(read, CallKind.UNORDERED) == null
              ? executor.watch(read, context)
              : new CompletableFuture<>();
      DirectQuery.Answer empty = new DirectQuery.Answer(DirectQuery.Status.ANSWERED, new byte[0]);
      change
          .completeOnTimeout(null, WatchQuery.LIFETIME.toMillis(), TimeUnit.MILLISECONDS)
          .thenRun(() -> protocol.post(core -> finish(empty)));
    }

    private DirectQuery.Answer ask(
        MessageContext context, BiFunction<byte[], CallKind, @Nullable String> refusals) {
      String refusal =
          refusals.apply(
              query.query().array(), query.attest() ? CallKind.ATTESTATION : CallKind.DIRECT);
      if (refusal != null) {
        return new DirectQuery.Answer(
            DirectQuery.Status.REFUSED, ForbiddenException.reply(refusal));
      }
      byte[] payload;
      try {
        if (query.attest()) {
          Attesting.Statement stated = ((Attesting) service).attest(query.query().array(), context);
          if (stated == null) {
            return DirectQuery.Answer.later();
          }
          payload = notes.text(stated);
        } else {
          byte[] answered = ((DirectQueries) service).answer(query.query().array(), context);
          payload = answered == null ? new byte[0] : answered;
        }
      } catch (Throwable e) {
        failures.onReadException(context, e);
        return DirectQuery.Answer.refused("its service threw " + e.getClass().getName());
      }
      int limit = DirectQueries.MAX_ANSWER_BYTES;
      return payload.length + (query.attest() ? NoteKey.SIGNATURE_BYTES : 0) > limit
          ? DirectQuery.Answer.refused("the answer has more than " + limit + " bytes")
          : new DirectQuery.Answer(DirectQuery.Status.ANSWERED, payload);
    }

    private void onExecuted(Replica core, long instance, DirectQuery.Answer answer) {
      if (!query.attest() || answer.status() != DirectQuery.Status.ANSWERED) {
        finish(answer);
      } else if (!core.inspect().mayAttest(instance)) {
        finish(DirectQuery.Answer.later());
      } else {
        worker.execute(() -> {
          byte[] signed = notes.sign(answer.payload());
          protocol.post(any -> finish(new DirectQuery.Answer(answer.status(), signed)));
        });
      }
    }

    /** The read queue has dropped the query. On the loop. */
    public void onDropped() {
      finish(DirectQuery.Answer.later());
    }

    private void finish(DirectQuery.Answer answer) {
      slotsOf(query).release(client);
      out.reply(client, query.reply(protocol.view().id(), answer));
    }
  }
}
