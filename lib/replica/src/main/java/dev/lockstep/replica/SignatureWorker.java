package dev.lockstep.replica;

import dev.lockstep.protocol.crypto.Verifier;
import dev.lockstep.protocol.message.Request;
import dev.lockstep.protocol.port.Signatures;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadFactory;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks clients' signatures on requests that peers brought, on a thread of its own, beside the
 * protocol loop, which has other things to do meanwhile; each peer in turn, so that one that sends
 * many waits for itself. The core bounds how many there are of each, see {@link Signatures}.
 */
final class SignatureWorker {
  private static final Logger LOG = LoggerFactory.getLogger(SignatureWorker.class);

  /** Jobs whose results are told together: what comes first must not wait long for what is next. */
  private static final int MOST_AT_ONCE = 16;

  /** One signature to check. Changed by the worker, read by the loop afterwards. */
  static final class Job {
    /** The peer that brought the request. */
    final int sender;

    final Request request;
    private final byte[] statement;

    /** The verdict, false before there is one. */
    boolean valid;

    Job(int sender, Request request, byte[] statement) {
      this.sender = sender;
      this.request = request;
      this.statement = statement;
    }
  }

  private final Verifier verifier;
  private final Consumer<List<Job>> done;
  private final Consumer<String> onFatal;
  private final Thread thread;

  /** Guarded by this, like what follows. */
  private final Turns<Integer, Job> waiting = new Turns<>();

  private boolean ending;

  /**
   * @param threads makes the one thread
   * @param done called on the worker's thread with the jobs of each bundle
   * @param onFatal stops the replica: a bundle is lost, so its requests would never be authentic
   */
  SignatureWorker(
      ThreadFactory threads,
      Verifier verifier,
      Consumer<List<Job>> done,
      Consumer<String> onFatal) {
    this.verifier = verifier;
    this.done = done;
    this.onFatal = onFatal;
    thread = threads.newThread(this::run);
    thread.start();
  }

  synchronized void submit(List<Job> jobs) {
    jobs.forEach(job -> waiting.add(job.sender, job));
    notifyAll();
  }

  private void run() {
    try {
      for (List<Job> bundle = next(); !bundle.isEmpty(); bundle = next()) {
        bundle.forEach(this::work);
        done.accept(bundle);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (Throwable e) {
      LOG.error("{} failed", Thread.currentThread().getName(), e);
      onFatal.accept("a signature could not be checked: " + e);
    }
  }

  /** What is to be done next; nothing at the end. */
  private synchronized List<Job> next() throws InterruptedException {
    List<Job> bundle = new ArrayList<>(MOST_AT_ONCE);
    while (true) {
      for (Job job = waiting.poll(); job != null; job = waiting.poll()) {
        bundle.add(job);
        if (bundle.size() == MOST_AT_ONCE) {
          return bundle;
        }
      }
      if (!bundle.isEmpty() || ending) {
        return bundle;
      }
      wait();
    }
  }

  private void work(Job job) {
    job.valid = verifier.client(job.request.client(), job.statement, job.request.signature());
  }

  /** Ends the thread after what was submitted before, and waits for it. */
  void end() throws InterruptedException {
    synchronized (this) {
      ending = true;
      notifyAll();
    }
    if (Thread.currentThread() != thread) {
      thread.join(10_000);
    }
  }
}
