package dev.lockstep.client;

import dev.lockstep.api.InvocationException;
import dev.lockstep.api.PushListener;
import dev.lockstep.network.LinkHandler;
import dev.lockstep.network.ReplicaLinks;
import dev.lockstep.network.contact.ContactClient;
import dev.lockstep.network.contact.ContactCodec;
import dev.lockstep.network.contact.ContactFrame;
import dev.lockstep.network.contact.ContactRule;
import dev.lockstep.network.wire.DirectQuery;
import dev.lockstep.network.wire.ExceptionNotice;
import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.bytes.CodecLimits;
import dev.lockstep.protocol.bytes.DecodeException;
import dev.lockstep.protocol.client.Bundler;
import dev.lockstep.protocol.client.Client;
import dev.lockstep.protocol.client.ClientActions;
import dev.lockstep.protocol.client.ClientResult;
import dev.lockstep.protocol.client.Invocation;
import dev.lockstep.protocol.client.Lane;
import dev.lockstep.protocol.message.Codec;
import dev.lockstep.protocol.message.LatencyReport;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.message.OpenedResult;
import dev.lockstep.protocol.message.Outcome;
import dev.lockstep.protocol.rules.Rules;
import dev.lockstep.protocol.view.QuorumRule;
import dev.lockstep.protocol.view.View;
import io.netty.channel.EventLoop;
import java.time.InstantSource;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import java.util.function.IntConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The thread of a proxy: owns the client core and the connections. Events are taken one by one; at
 * the end of a turn everything leaves in one piece, and only then callers hear of their results.
 */
final class ProxyLoop implements ClientActions, LinkHandler, ContactClient.Host {
  private static final Logger LOG = LoggerFactory.getLogger(ProxyLoop.class);

  private static final QuorumRule QUORUMS = Rules.standard().quorum();
  private static final String CLOSED = "the proxy is closed";

  /** Of the session with the group that the proxy's sessions share. */
  static final long SHARED_HANDLE = 0;

  private final EventLoop loop;
  final FullDisks fullDisks = new FullDisks();
  private final InstantSource wallClock;
  private final CodecLimits limits;
  private final IntConsumer onDone;
  private final LongAdder badMessages = new LongAdder();

  private final Queue<Call> submitted = new ConcurrentLinkedQueue<>();
  private final AtomicBoolean drainScheduled = new AtomicBoolean();

  private final KnownGroup group;
  private Client client;
  private Bundler bundler;
  private ReplicaLinks links;
  private DirectCalls direct;
  private ContactClient contacts;

  private final Set<Long> handles = new HashSet<>();
  private final Set<Integer> connected = new HashSet<>();
  private final Set<Long> lost = new HashSet<>();
  private final Set<Long> refused = new HashSet<>();
  private boolean inBundle;

  /** Whether any call was ever traced. */
  private boolean isTraced;

  /** When this turn began, in microseconds. */
  private long now;

  private final Callbacks callbacks;
  private final PushDelivery pushes;
  private final ExceptionVotes exceptions = new ExceptionVotes();

  /** Why the calls end that end now, if their callers cannot know. */
  private String causeOrNull;

  /** No new calls are taken. */
  private boolean closing;

  /** Nothing happens any more. */
  private boolean closed;

  private final CompletableFuture<Void> over = new CompletableFuture<>();
  private final LoopTimer timer;

  /** The request that was encoded last: it usually goes to all replicas in a row. */
  private Message.ClientRequest encodedMessage;

  private byte[] encoded;

  /**
   * @param onDone told how many calls have ended, before their callers are
   */
  ProxyLoop(EventLoop loop, KnownGroup group, InstantSource wallClock, IntConsumer onDone) {
    this.wallClock = wallClock;
    this.loop = loop;
    timer = new LoopTimer(loop, () -> guarded(this::enter));
    this.group = group;
    limits = group.view().codecLimits();
    this.onDone = onDone;
    callbacks = new Callbacks(onDone);
    pushes = new PushDelivery(callbacks);
  }

  void start(
      Function<ClientActions, Client> core,
      long retransmitMicros,
      ReplicaLinks replicaLinks,
      DirectCalls calls) {
    direct = calls;
    links = replicaLinks;
    loop.execute(() -> {
      client = core.apply(this);
      contacts =
          new ContactClient(
              client,
              this,
              ContactRule.STANDARD,
              retransmitMicros,
              ThreadLocalRandom.current().nextInt());
      bundler = new Bundler(client, SHARED_HANDLE, this::open);
      links.start();
      // Behind the first endpoints, which it may replace.
      executes(() ->
          guarded(() -> {
            enter();
            group.recall(client);
          }));
    });
  }

  EventLoop loop() {
    return loop;
  }

  /** Takes the call, or fails it if the proxy is over; never throws, and loses no call. */
  void submit(Call call) {
    submitted.add(call);
    if (drainScheduled.compareAndSet(false, true) && !executes(this::drain)) {
      // In this order: whoever adds a call meanwhile either schedules by itself, or is seen here.
      drainScheduled.set(false);
      failSubmitted();
    }
  }

  void onPush(PushListener listener) {
    executes(() -> guarded(() -> listen(listener)));
  }

  /** Whether it is open and has a push listener. On the loop. */
  boolean isListening() {
    return pushes.hasListener() && !closed;
  }

  private void listen(PushListener listener) {
    pushes.listen(listener);
    enter();
    client.listenForPushes();
  }

  void closeSession(Lane lane) {
    executes(() ->
        guarded(() -> {
          if (!closing) {
            take();
            because("the session is closed", () -> bundler.close(lane));
            client.closeSession(lane.handle());
            refused.remove(lane.handle());
          }
        }));
  }

  /** Whether the loop still takes tasks. */
  boolean executes(Runnable task) {
    try {
      loop.execute(task);
      return true;
    } catch (RejectedExecutionException e) {
      return false;
    }
  }

  private void enter() {
    if (!inBundle) {
      inBundle = true;
      executes(() -> guarded(this::endOfBundle));
      now = System.nanoTime() / 1000;
      client.onTime(now, wallClock.millis() * 1000);
    }
  }

  /**
   * Nothing that goes wrong in the core may leave a caller without an answer: the core's state is
   * then unknown, so every call ends and no new one is taken.
   */
  private void guarded(Runnable event) {
    if (closed) {
      return;
    }
    try {
      event.run();
    } catch (Throwable e) {
      LOG.error("the client failed; all pending and future calls fail", e);
      closing = true;
      end();
    }
  }

  /** What is known of the group. Any thread. */
  KnownGroup group() {
    return group;
  }

  /** Asks around for newer views, and learners whether they are ready. Any thread. */
  void look() {
    withCore(() -> KnownGroup.look(client, this));
  }

  /** Asks the members for their round trips. Any thread. */
  void askForReports() {
    withCore(() -> KnownGroup.askForReports(client, this));
  }

  private void withCore(Runnable event) {
    executes(() ->
        guarded(() -> {
          enter();
          event.run();
        }));
  }

  private void endOfBundle() {
    group.update(client);
    for (long handle : lost) {
      if (handles.contains(handle)) {
        client.reopenSession(handle);
      }
    }
    lost.clear();
    bundler.endTurn();
    contacts.endTurn(now);
    client.endTurn();
    inBundle = false;
    links.flush();
    callbacks.runAll();
    timer.arm(
        Math.min(Math.min(client.nextDeadline(), bundler.nextDeadline()), contacts.nextDeadline()));
    maybeEnd();
  }

  private void drain() {
    drainScheduled.set(false);
    if (closing) {
      failSubmitted();
      return;
    }
    guarded(this::take);
  }

  private void take() {
    enter();
    for (Call call = submitted.poll(); call != null; call = submitted.poll()) {
      isTraced |= call.replies != null;
      bundler.add(call);
    }
  }

  private void open(long handle) {
    if (handles.add(handle)) {
      client.openSession(handle);
    } else if (refused.remove(handle)) {
      client.reopenSession(handle);
    }
  }

  @Override
  public void onMessage(int replica, byte[] bytes) {
    if (ExceptionNotice.isNotice(bytes) && exceptions.onNotice(replica, bytes)) {
      return;
    }
    ContactFrame frame = ContactCodec.decode(bytes);
    if (frame != null) {
      guarded(() -> {
        enter();
        contacts.onFrame(replica, frame);
      });
      return;
    }
    Message message;
    try {
      message = Codec.decode(bytes, limits);
    } catch (DecodeException e) {
      badMessages.increment();
      return;
    }
    if (DirectQuery.isAnswer(message)) {
      guarded(() -> direct.onAnswer(replica, (Message.Reply) message));
    } else if (message instanceof Message.ToClient toClient) {
      guarded(() -> {
        enter();
        exceptions.onMessage(replica, toClient);
        fullDisks.onMessage(replica, toClient);
        client.onReply(replica, toClient);
        if (toClient instanceof Message.Views) {
          callbacks.add(() -> group.answered(replica));
        }
      });
    } else {
      badMessages.increment();
    }
  }

  @Override
  public void deliver(int replica, Message.Reply reply) {
    exceptions.onCarried(reply);
    fullDisks.onMessage(replica, reply);
    client.onReply(replica, reply);
  }

  @Override
  public void onReadComplete() {
    // The turn ends after the queued tasks.
  }

  @Override
  public void onConnected(int replica) {
    LOG.debug("connected to replica {}", replica);
    connected.add(replica);
    guarded(() -> {
      enter();
      contacts.onConnected(replica);
      client.onReconnect(replica);
      direct.onConnected(replica);
    });
  }

  @Override
  public void onDisconnected(int replica) {
    LOG.debug("lost the connection to replica {}", replica);
    connected.remove(replica);
    guarded(() -> {
      enter();
      contacts.onDisconnected(replica);
    });
    if (group.view().managers().needed() > 0) {
      look(); // perhaps it was removed, and the others know who came in its place
    }
  }

  @Override
  public boolean isConnected(int replica) {
    return connected.contains(replica);
  }

  @Override
  public void send(int replica, Message.ClientRequest message) {
    if (message != encodedMessage) {
      encodedMessage = message;
      encoded = Codec.encode(message);
    }
    links.send(replica, encoded);
  }

  @Override
  public boolean sendThroughContact(Message.ClientRequest message) {
    return contacts.send(message, now);
  }

  @Override
  public void send(int replica, ContactFrame frame) {
    links.send(replica, ContactCodec.encode(frame));
  }

  @Override
  public void fetchViews(int replica, Message.FetchViews message) {
    links.send(replica, Codec.encode(message));
  }

  @Override
  public void follow(View view) {
    LOG.debug("the group has view {}", view.id());
    links.setEndpoints(group.follow(view));
  }

  @Override
  public void ready(int replica, int view, Bytes word) {
    group.ready(replica, view, word);
  }

  @Override
  public void reported(LatencyReport report) {
    group.reports().put(report.replica(), report);
  }

  @Override
  public void completed(long id, ClientResult result) {
    Map<Integer, String> thrown = exceptions.finish(id, QUORUMS.oneCorrect(client.view()));
    if (!thrown.isEmpty()) {
      List<Invocation> calls = bundler.callsOf(id);
      for (int i = 0; i < calls.size(); i++) {
        ((Call) calls.get(i)).thrownClass = thrown.get(i);
      }
    }
    // A read that threw when it was ordered would throw again.
    bundler.onCompleted(
        id, thrown.isEmpty() ? result : new ClientResult(result.status(), result.value()));
  }

  /** The caller is to be told; returns why the call has ended, or null. */
  String onEnded(Call call) {
    callbacks.addEnded(call);
    return causeOrNull;
  }

  private void because(String cause, Runnable ending) {
    causeOrNull = cause;
    ending.run();
    causeOrNull = null;
  }

  @Override
  public void sessionOpened(long handle, OpenedResult opened) {
    LOG.debug("session {} is open", opened.session());
  }

  @Override
  public void sessionLost(long handle) {
    lost.add(handle);
    because("the session is over", () -> bundler.onSessionOver(handle));
  }

  @Override
  public void sessionRefused(long handle) {
    LOG.warn("the group has no room for another session of this client");
    if (client.sessionOf(handle) == 0) {
      refused.add(handle);
      because(
          "the group has no room for another session of this client",
          () -> bundler.onSessionOver(handle));
    }
  }

  @Override
  public void replied(long id, int replica, Outcome outcome, Bytes result) {
    exceptions.onReplied(id, replica);
    if (isTraced) {
      for (Invocation each : bundler.callsOf(id)) {
        IntConsumer replies = ((Call) each).replies;
        if (replies != null) {
          replies.accept(replica);
        }
      }
    }
    Call call = (Call) bundler.firstOf(id);
    if (call.listener != null
        && !call.future.isDone()
        && outcome == Outcome.EXECUTED
        && result != null) {
      callbacks.add(() -> call.listener.onReply(replica, result.array()));
    }
  }

  /** One Byzantine replica among f+1 could hide an exception, and a listener wants many replies. */
  @Override
  public boolean needsQuorum(long id) {
    return exceptions.hasAny(id) || ((Call) bundler.firstOf(id)).listener != null;
  }

  @Override
  public void pushed(Message.Push push) {
    pushes.onPush(push);
  }

  @Override
  public void pushesMissed() {
    pushes.onMissed();
  }

  /**
   * Every call gets its outcome, then open sessions are closed, then the connections. Any thread.
   *
   * @return completes when all is over, at the latest after about as many milliseconds
   */
  CompletableFuture<Void> close(long patienceMillis) {
    if (!executes(() -> guarded(() -> beginToClose(patienceMillis)))) {
      // The loops were ended before their proxy: nobody else can touch its state any more.
      over.complete(null);
    }
    return over;
  }

  private void beginToClose(long patienceMillis) {
    if (closing) {
      return;
    }
    closing = true;
    loop.schedule(this::end, patienceMillis, TimeUnit.MILLISECONDS);
    enter();
    because(CLOSED, bundler::close);
    List.copyOf(handles).forEach(client::closeSession);
    maybeEnd();
  }

  @Override
  public void sessionClosed(long handle) {
    handles.remove(handle);
  }

  private void maybeEnd() {
    if (closing && handles.isEmpty()) {
      // Not within an event of the core.
      executes(this::end);
    }
  }

  private void end() {
    if (closed) {
      return;
    }
    closed = true;
    links.close();
    direct.close();
    because(CLOSED, bundler::close);
    callbacks.runAll();
    failSubmitted();
    over.complete(null);
  }

  private void failSubmitted() {
    for (Call call = submitted.poll(); call != null; call = submitted.poll()) {
      Call failed = call;
      onDone.accept(1);
      Callbacks.run(() ->
          failed.fail(
              new InvocationException(
                  InvocationException.Outcome.NOT_EXECUTED,
                  CLOSED + "; the operation was not executed")));
    }
  }
}
