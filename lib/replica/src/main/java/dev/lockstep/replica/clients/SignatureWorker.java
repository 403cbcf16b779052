package dev.lockstep.replica.clients;

import dev.lockstep.protocol.crypto.Verifier;
import dev.lockstep.protocol.message.Request;
import dev.lockstep.protocol.port.Signatures;
import dev.lockstep.replica.runtime.Turns;
import dev.lockstep.storage.Environment;
import dev.lockstep.storage.TaskQueue;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks clients' signatures on requests that peers brought, on a thread of its own, beside the
 * protocol loop, which has other things to do meanwhile; each peer in turn, so that one that sends
 * many waits for itself. The core bounds how many there are of each, see {@link Signatures}.
 */
public final class SignatureWorker {
  private static final Logger LOG = LoggerFactory.getLogger(SignatureWorker.class);

  /** Jobs whose results are told together: what comes first must not wait long for what is next. */
  private static final int MOST_AT_ONCE = 16;

  /** One signature to check. Changed by the worker, read by the loop afterwards. */
  public static final class Job {
    /** The peer that brought the request. */
    public final int sender;

    public final Request request;
    private final byte[] statement;

    /** The verdict, false before there is one. */
    public boolean valid;

    public Job(int sender, Request request, byte[] statement) {
      this.sender = sender;
      this.request = request;
      this.statement = statement;
    }
  }

  private final Verifier verifier;
  private final Consumer<List<Job>> done;
  private final Consumer<String> onFatal;
  private final Environment environment;
  private final TaskQueue thread;

  /** Guarded by this, like what follows. */
  private final Turns<Integer, Job> waiting = new Turns<>();

  private boolean isWorking;

  /**
   * @param environment makes the one thread
   * @param done called on the worker's thread with the jobs of each bundle
   * @param onFatal stops the replica: a bundle is lost, so its requests would never be authentic
   */
  public SignatureWorker(
      Environment environment,
      Verifier verifier,
      Consumer<List<Job>> done,
      Consumer<String> onFatal) {
    this.verifier = verifier;
    this.done = done;
    this.onFatal = onFatal;
    this.environment = environment;
    thread = environment.queue("signatures");
  }

  public synchronized void submit(List<Job> jobs) {
    jobs.forEach(job -> waiting.add(job.sender, job));
    if (!isWorking) {
      isWorking = true;
      thread.execute(this::run);
    }
  }

  private void run() {
    if (checkSome()) {
      thread.execute(this::run);
    }
  }

  /** Returns false if there was nothing to do, or it failed. */
  private boolean checkSome() {
    try {
      List<Job> bundle = next();
      if (bundle.isEmpty()) {
        return false;
      }
      bundle.forEach(this::work);
      done.accept(bundle);
      return true;
    } catch (Throwable e) {
      LOG.error("the check of signatures failed", e);
      onFatal.accept("a signature could not be checked: " + e);
      return false;
    }
  }

  /** What is to be done next; nothing if no job waits. */
  private synchronized List<Job> next() {
    List<Job> bundle = new ArrayList<>(MOST_AT_ONCE);
    while (bundle.size() < MOST_AT_ONCE && !waiting.isEmpty()) {
      bundle.add(waiting.poll());
    }
    isWorking = !bundle.isEmpty();
    return bundle;
  }

  private void work(Job job) {
    job.valid = verifier.client(job.request.client(), job.statement, job.request.signature());
  }

  /** Ends the thread after what was submitted before, and waits for it. */
  public void end() throws InterruptedException {
    thread.execute(() -> {
      boolean hasMore = true;
      while (hasMore) {
        hasMore = checkSome();
      }
    });
    environment.await(thread.end(), TimeUnit.SECONDS.toNanos(10));
  }
}
