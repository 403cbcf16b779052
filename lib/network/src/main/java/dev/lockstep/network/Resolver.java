package dev.lockstep.network;

import io.netty.util.NetUtil;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Looks up host names on threads of its own: one may take seconds, and nobody waits for that. */
final class Resolver {
  /** Where names are looked up. */
  interface Names {
    InetAddress[] addressesOf(String host) throws UnknownHostException;
  }

  private static final Logger LOG = LoggerFactory.getLogger(Resolver.class);
  private static final int THREADS = 2;

  private final String owner;
  private final Names names;
  private final Executor threads;

  Resolver(String owner, Names names) {
    this.owner = owner;
    this.names = names;
    ThreadPoolExecutor pool =
        new ThreadPoolExecutor(
            THREADS,
            THREADS,
            5,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(),
            new DefaultThreadFactory(owner + " resolver", true));
    pool.allowCoreThreadTimeOut(true);
    threads = pool;
  }

  /**
   * Looks up a name.
   *
   * @param found gets its addresses, none if it has none now; on a thread of the resolver's, or at
   *     once if the name is an address
   */
  void resolve(String host, Consumer<InetAddress[]> found) {
    executorFor(host).execute(() -> found.accept(addressesOf(host)));
  }

  /** The same past the JVM's cache. The cached address is still better than none. */
  void resolveAfresh(String host, Consumer<InetAddress[]> found) {
    if (isAddress(host)) {
      resolve(host, found);
      return;
    }
    threads.execute(() -> {
      InetAddress[] fresh = addressesOf(FreshNames.spelling(host, System.nanoTime() / 1_000_000));
      fresh = fresh.length > 0 ? fresh : addressesOf(host, FreshNames::inHostsFile);
      found.accept(fresh.length > 0 ? fresh : addressesOf(host));
    });
  }

  /** Thousands of clients in one process must not start a thread each whenever they dial. */
  private Executor executorFor(String host) {
    return isAddress(host) ? Runnable::run : threads;
  }

  private static boolean isAddress(String host) {
    return NetUtil.isValidIpV4Address(host) || NetUtil.isValidIpV6Address(host);
  }

  private InetAddress[] addressesOf(String host) {
    return addressesOf(host, names);
  }

  private InetAddress[] addressesOf(String host, Names source) {
    try {
      return source.addressesOf(host);
    } catch (UnknownHostException e) {
      LOG.debug("{}: {} is unknown", owner, host);
    } catch (RuntimeException e) {
      // One that is not allowed to answer, say; it is asked again later.
      LOG.warn("{}: {} cannot be resolved", owner, host, e);
    }
    return new InetAddress[0];
  }
}
