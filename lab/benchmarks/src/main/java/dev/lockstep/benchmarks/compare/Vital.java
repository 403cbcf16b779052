package dev.lockstep.benchmarks.compare;

/** What is measured of a group of Lockstep beside its loads. */
enum Vital {
  /** Operations a second, ten seconds after its replicas were ready. */
  YOUNG,
  /** The part of a processor that one replica takes without clients. */
  IDLE,
  /** Milliseconds from the crash of its leader to the next answer. */
  FAILOVER
}
