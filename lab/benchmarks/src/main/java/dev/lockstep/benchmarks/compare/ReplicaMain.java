package dev.lockstep.benchmarks.compare;

import com.fasterxml.jackson.databind.ObjectMapper;

/** The process of one replica of a {@link Contestant}. Ends when its standard input does. */
final class ReplicaMain {
  /** Printed when the replica has started. */
  static final String STARTED = "replica has started";

  private ReplicaMain() {}

  /**
   * @param args the contestant's class, its layout as JSON, and the replica
   */
  public static void main(String[] args) throws Exception {
    Contestant.Layout layout = new ObjectMapper().readValue(args[1], Contestant.Layout.class);
    Contestant contestant =
        Class.forName(args[0]).asSubclass(Contestant.class).getDeclaredConstructor().newInstance();
    contestant.startReplica(layout, Integer.parseInt(args[2]));
    System.out.println(STARTED);
    while (System.in.read() >= 0) {
      // What it says does not matter.
    }
    System.exit(0);
  }
}
