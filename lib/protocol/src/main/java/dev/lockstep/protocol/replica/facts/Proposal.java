package dev.lockstep.protocol.replica.facts;

import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.message.Batch;
import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.message.Reference;
import dev.lockstep.protocol.message.Request;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** A leader's PROPOSE, and what this replica made of it. */
public final class Proposal {
  public final Message.Propose message;

  /** When it came, in microseconds. */
  public final long since;

  /** Whether its time fits what the clock showed then (RULES 7); null before that is judged. */
  public Boolean clockFits;

  /** Whether it was looked at and cannot be voted for yet. */
  public boolean waits;

  /** Commands in it, where this replica made it; else requests. */
  public int commands;

  /** Where this replica made it: by member, the clients that it says were late (RULES 13). */
  public final Map<Integer, Set<ClientId>> late = new HashMap<>();

  /** Those of their requests that are to be given to it, if the instance goes on waiting. */
  public final Map<Integer, Set<Digest>> owed = new TreeMap<>();

  /** The other member whose first vote completed the quorum, or -1. */
  public int awaited = -1;

  public Proposal(Message.Propose message, long since) {
    commands = message.batch().references().size();
    this.message = message;
    this.since = since;
  }

  public Batch batch() {
    return message.batch();
  }

  public long regency() {
    return message.regency();
  }

  /** What it takes to send, roughly. */
  public long bytes() {
    return 256
        + (long) Reference.BYTES * batch().references().size()
        + message.inlined().stream().mapToLong(Request::weight).sum();
  }
}
