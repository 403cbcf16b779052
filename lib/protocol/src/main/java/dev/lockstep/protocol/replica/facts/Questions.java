package dev.lockstep.protocol.replica.facts;

/** How far the questions are for what a slot lacks. */
public final class Questions {
  /** When to ask (again), in microseconds; 0 while nothing is missing. */
  public long next;

  /** When to tell the leader what is late, in microseconds; 0 if that is done, or not to be. */
  public long late;

  /** Questions in all: whose turn it is to be asked. */
  public int total;

  /** How often it was asked since something is missing. */
  public int repeated;

  /** Nothing is missing. */
  public void end() {
    next = 0;
    late = 0;
  }
}
