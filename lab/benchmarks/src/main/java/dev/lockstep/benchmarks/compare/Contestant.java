package dev.lockstep.benchmarks.compare;

import dev.lockstep.benchmarks.Caller;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;

/**
 * A replicated service of another system, as the comparison runs it: each replica in a process of
 * its own, all clients in another. The service answers each operation with as many zero bytes as
 * the operation has. A class that implements this has a public constructor without arguments, and
 * is made anew in each of the processes.
 */
public interface Contestant {
  /**
   * What replicas and clients of a group know of it.
   *
   * @param freePorts on the loopback interface, {@link #PORTS} for each replica
   * @param faults how many replicas may fail
   * @param synced whether what a replica has acknowledged must be on the disk
   * @param folder for everything that is written
   */
  record Layout(List<Integer> freePorts, int faults, boolean synced, Path folder) {
    /** How many ports a replica has. */
    public static final int PORTS = 8;

    /** How many replicas there are. */
    public int replicas() {
      return freePorts.size() / PORTS;
    }

    /** A port of a replica. */
    public int port(int replica, int which) {
      return freePorts.get(replica * PORTS + which);
    }

    /** The first port of each replica. */
    public List<Integer> ports() {
      return IntStream.range(0, replicas()).mapToObj(id -> port(id, 0)).toList();
    }
  }

  /** A client's way to the replicas. */
  interface Connection extends Caller, AutoCloseable {
    @Override
    void close();
  }

  /**
   * Starts a replica in this process, which ends by being killed. Replicas are started in their
   * order, each when the one before has returned from this.
   */
  void startReplica(Layout layout, int id) throws Exception;

  /**
   * Connects a client, when all replicas have been started; waits until there is a leader.
   *
   * @param number of the client, from 0
   * @param mostCalls that it has outstanding at a time
   */
  Connection connect(Layout layout, int number, int mostCalls) throws Exception;
}
