package dev.lockstep.protocol.replica.transfer;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.bytes.CodecLimits;
import dev.lockstep.protocol.bytes.DecodeException;
import dev.lockstep.protocol.message.Certificate;
import dev.lockstep.protocol.message.Manifest;
import dev.lockstep.protocol.port.Checkpoint;
import dev.lockstep.protocol.port.CheckpointStorage;
import dev.lockstep.protocol.port.Execution;
import dev.lockstep.protocol.replica.checkpoint.CheckpointHead;
import dev.lockstep.protocol.replica.checkpoint.ReplicatedState;
import dev.lockstep.protocol.view.View;
import java.util.List;

/**
 * How the state of others becomes that of this replica: the protocol's part is read and judged,
 * storage makes room for the service's, the service takes it up, and the protocol goes on from it.
 */
public final class Adoption {
  private final ReplicatedState protocolState;
  private final CodecLimits codecLimits;
  private final CheckpointStorage storage;
  private final Execution execution;

  private Checkpoint checkpoint;
  private CheckpointHead head;

  /** The checkpoint of which storage holds pieces, or 0. */
  private long held;

  public Adoption(
      ReplicatedState protocolState,
      CodecLimits codecLimits,
      CheckpointStorage storage,
      Execution execution) {
    this.protocolState = protocolState;
    this.codecLimits = codecLimits;
    this.storage = storage;
    this.execution = execution;
  }

  /**
   * The protocol's state is whole.
   *
   * @return the newest view that would be known with it
   * @throws DecodeException if it is none; nothing has changed then
   */
  View read(Manifest manifest, Bytes state, List<Certificate> certificates) throws DecodeException {
    CheckpointHead read = CheckpointHead.decode(state, certificates, codecLimits);
    View newest = protocolState.refuseUnfit(read);
    head = read;
    checkpoint =
        new Checkpoint(
            manifest.instance(),
            CheckpointHead.encode(state, certificates),
            manifest.contentBytes(),
            manifest.contentPieces());
    return newest;
  }

  /** Has storage make room for what was read. Pieces of an earlier attempt may be there. */
  void receive() {
    held = checkpoint.instance();
    storage.receive(checkpoint);
  }

  boolean canExecute(View state, View next) {
    return execution.canExecute(state, next);
  }

  /** Storage holds all of it. */
  void install() {
    execution.install(checkpoint);
  }

  /** Whether what was read still fits: a view may have been certified since. */
  boolean stillFits() {
    try {
      protocolState.refuseUnfit(head);
      return true;
    } catch (DecodeException e) {
      return false;
    }
  }

  /** The service has taken it up: the protocol goes on from it, too. */
  Checkpoint complete() {
    try {
      protocolState.adopt(head);
    } catch (DecodeException e) {
      throw new IllegalStateException("a state that was checked before", e);
    }
    held = 0;
    head = null;
    return checkpoint;
  }

  /** Nobody will go on with the pieces that storage holds. */
  void drop() {
    if (held != 0) {
      storage.releaseCheckpoint(held);
      held = 0;
    }
  }
}
