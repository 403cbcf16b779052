package dev.lockstep.protocol.port;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.protocol.message.Request;
import dev.lockstep.protocol.view.View;
import java.util.List;
import java.util.Set;

/**
 * A delivered batch for the service. Nothing in it differs between correct replicas (RULES 8).
 *
 * @param timestampMicros ordered time, strictly increasing
 * @param regency regency in which the batch was first proposed
 * @param leader leader of that regency
 * @param commands the requests to execute, in order; duplicates and requests out of turn are gone
 * @param view orders the instance; null only in a delivery that a test made
 * @param disturbed sessions that an OPEN of the batch closes, or in which the protocol executes a
 *     request of the batch itself
 * @param viewBefore the one that {@code view} has followed, or null
 */
public record Delivery(
    long instance,
    long timestampMicros,
    Digest nonceSeed,
    long regency,
    int leader,
    List<Command> commands,
    View view,
    Set<Long> disturbed,
    View viewBefore) {
  public Delivery {
    commands = List.copyOf(commands);
    disturbed = Set.copyOf(disturbed);
  }

  /** Without the view before. */
  public Delivery(
      long instance,
      long timestampMicros,
      Digest nonceSeed,
      long regency,
      int leader,
      List<Command> commands,
      View view,
      Set<Long> disturbed) {
    this(instance, timestampMicros, nonceSeed, regency, leader, commands, view, disturbed, null);
  }

  /** Of a batch that has nothing but commands. */
  public Delivery(
      long instance,
      long timestampMicros,
      Digest nonceSeed,
      long regency,
      int leader,
      List<Command> commands,
      View view) {
    this(instance, timestampMicros, nonceSeed, regency, leader, commands, view, Set.of());
  }

  /** Without a view. */
  public Delivery(
      long instance,
      long timestampMicros,
      Digest nonceSeed,
      long regency,
      int leader,
      List<Command> commands) {
    this(instance, timestampMicros, nonceSeed, regency, leader, commands, null);
  }

  /** How many commands the service gets: each of a bundle counts. */
  public int size() {
    int size = 0;
    for (Command command : commands) {
      size += command.request.commands();
    }
    return size;
  }

  /**
   * One request to execute.
   *
   * @param index its position among the references of the batch
   * @param endorsement what the OPEN of its session has presented; not checked
   */
  public record Command(
      int index, ClientId client, long session, long sequence, Request request, Bytes endorsement) {
    /** Of a session without an endorsement. */
    public Command(int index, ClientId client, long session, long sequence, Request request) {
      this(index, client, session, sequence, request, Bytes.EMPTY);
    }
  }
}
