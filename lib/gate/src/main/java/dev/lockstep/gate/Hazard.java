package dev.lockstep.gate;

import org.jspecify.annotations.NullMarked;

/** A way in which the same call can have two outcomes. */
@NullMarked
enum Hazard {
  CLOCK("reads this machine's clock", "use now(), or MessageContext.timestampMicros()"),
  RANDOM(
      "gives each replica other numbers",
      "use random() or randomUuid(), or MessageContext.random()"),
  HASH_ORDER(
      "depends on the order of a hash table", "use a TreeMap, TreeSet or LinkedHashMap, or sort"),
  CHOSEN("gives its elements in no fixed order, and only some of them are used", "sort them first"),
  CARRIED(
      "passes a value from one element to the next, and their order is not fixed",
      "loop over a TreeMap, a TreeSet or a sorted list"),
  MEMBER_ORDER("gives its elements in no fixed order", "sort them"),
  PARALLEL("runs on other threads", "use a sequential stream"),
  IDENTITY(
      "depends on an object's identity",
      "use its fields, the name() of an enum, or the methods of Arrays"),
  LOCALE("depends on this machine's locale", "pass Locale.ROOT"),
  ZONE("depends on this machine's time zone", "use java.time with ZoneOffset.UTC"),
  CHARSET("depends on this machine's charset", "pass StandardCharsets.UTF_8"),
  MATH("may round differently on another machine", "use StrictMath, long or BigDecimal"),
  MACHINE(
      "differs between machines or replicas",
      "use ServiceHost.parameters(), or let a client send it"),
  IO("uses files or the network", "let a client do that, and send the outcome in a call"),
  THREAD("uses other threads or waits for them", "do the work in the call, or set a timer"),
  STATE(
      "keeps state that no checkpoint holds",
      "keep it in a map() or the store, or write it in snapshot()"),

  /** Marks a path within the service's own folder, whose files it may use as a cache. */
  OWN_FOLDER("", ""),
  MISSING("is not on the class path", "deploy the service with all its libraries"),
  UNLINKED(
      "cannot be linked on Java " + Runtime.version().feature() + " with this class path",
      "compile with --release for that Java, and against the libraries that are deployed"),
  DEFAULT_METHOD(
      "is a default method, which a client runs by itself", "remove its body from the interface"),
  UNREAD("was not checked completely", "compare the code with the rules on determinism yourself");

  final String fault;
  final String remedy;

  Hazard(String fault, String remedy) {
    this.fault = fault;
    this.remedy = remedy;
  }

  /** Whether only the order of elements is open, so that sorting or adding them removes it. */
  boolean isOrder() {
    return this == HASH_ORDER || this == MEMBER_ORDER || this == PARALLEL;
  }

  /**
   * Whether a comparison can depend on it. A search of a hash table mostly finds the same in any
   * order, and words in ASCII are the same in any charset.
   */
  boolean decidesBranches() {
    return !isOrder() && this != CHOSEN && this != CHARSET;
  }

  /** Whether the author should hear of it even if it reaches no data. */
  boolean mattersAnywhere() {
    return this == CLOCK || this == RANDOM || this == IO || this == THREAD || this == STATE;
  }
}
