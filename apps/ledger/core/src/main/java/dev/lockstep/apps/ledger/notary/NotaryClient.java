package dev.lockstep.apps.ledger.notary;

import dev.lockstep.api.InvocationException;
import dev.lockstep.api.InvocationTimeoutException;
import dev.lockstep.apps.ledger.LedgerClient;
import dev.lockstep.protocol.bytes.CodecLimits;
import dev.lockstep.protocol.bytes.DecodeException;
import dev.lockstep.protocol.bytes.Decoder;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.bytes.Encoder;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Calls a notary. After a call with an unknown outcome, call again: a repetition gives the same
 * answer. Safe for any number of threads.
 */
@NullMarked
public final class NotaryClient {
  private final LedgerClient ledger;

  private interface Fields<T> {
    T read(NotaryWire.Status status, Decoder in) throws DecodeException;
  }

  public NotaryClient(LedgerClient ledger) {
    this.ledger = ledger;
  }

  /**
   * Commits a transaction, and waits for its receipt.
   *
   * @throws InvocationException if the group does not answer or sign in time, its ledger is full,
   *     or it was restored and has not resumed. With the outcome {@code EXECUTED} the transaction
   *     may be committed, and only the receipt is missing
   */
  public Outcome commit(Transaction transaction) {
    LedgerClient.Recorded done;
    try {
      done = ledger.call(transaction.command());
    } catch (InvocationException e) {
      if (e.outcome() == InvocationException.Outcome.REFUSED && isForbidden()) {
        return new Outcome.Forbidden();
      }
      throw e;
    }
    return read(
        done.result().array(),
        (status, in) ->
            switch (status) {
              case COMMITTED, REPEATED -> committed(transaction, done.index(), status);
              case CONFLICT ->
                  new Outcome.Conflict(
                      in.list(
                          Transaction.MAX_STATES,
                          StateRef.BYTES,
                          "states",
                          each ->
                              new Outcome.Consumption(
                                  StateRef.decode(each), each.flag(), each.digest())));
              case OUTSIDE_WINDOW -> new Outcome.OutsideWindow(time(in));
              case ID_REUSED -> new Outcome.IdReused();
              case FULL -> new Outcome.Full();
              case FORBIDDEN -> new Outcome.Forbidden();
              default -> throw in.refuse("the status is " + status);
            });
  }

  private Outcome committed(Transaction transaction, long index, NotaryWire.Status status) {
    try {
      Instant time =
          status == NotaryWire.Status.COMMITTED
              ? ledger.entry(index).time()
              : commitTime(transaction.id());
      return new Outcome.Committed(time, ledger.receipt(index));
    } catch (InvocationException | UncheckedIOException e) {
      String sentence =
          "the transaction is committed and its inputs are consumed, but there is no receipt yet ("
              + e.getMessage()
              + "); commit it again for the receipt";
      throw e instanceof InvocationTimeoutException
          ? new InvocationTimeoutException(InvocationException.Outcome.EXECUTED, sentence)
          : new InvocationException(InvocationException.Outcome.EXECUTED, sentence);
    }
  }

  /** The notary's limits, and whether it is held. The group must be under rules version 2. */
  public NotaryStatus status() {
    return read(
        ledger.invokeOrdered(NotaryWire.Request.STATUS.start().toByteArray()),
        (status, in) -> NotaryStatus.decode(in));
  }

  /**
   * Executes a managers' command.
   *
   * @throws InvocationException with the outcome {@code REFUSED} if the notary refuses
   */
  public void change(NotaryChange change, byte[] approval) {
    ledger.call(new Encoder().raw(change.statement()).raw(approval).toByteArray());
  }

  /** Sends one of the {@link LaterCommits#commands}. Fails as {@link #change} does. */
  public void importPart(byte[] command) {
    ledger.call(command);
  }

  /**
   * As {@link #commit(Transaction)}.
   *
   * @throws IllegalArgumentException for a state that is named twice, and for 10,000 or more
   */
  public Outcome commit(
      TxId id, List<StateRef> inputs, List<StateRef> references, @Nullable TimeWindow window) {
    return commit(
        new Transaction(id, inputs, references, window == null ? TimeWindow.ALWAYS : window));
  }

  /** The {@linkplain TxId#hash hash} of the id that consumed the state, by a linearizable read. */
  public Optional<Digest> consumed(StateRef state) {
    return read(
        ledger.invokeUnordered(state.encodeTo(NotaryWire.Request.CONSUMER.start()).toByteArray()),
        (status, in) ->
            status == NotaryWire.Status.NOT_FOUND ? Optional.empty() : Optional.of(in.digest()));
  }

  /** Replicas refuse the commits of an unlisted client before ordering, and give no reason. */
  private boolean isForbidden() {
    return read(
        ledger.invokeUnordered(NotaryWire.Request.PERMISSION.start().toByteArray()),
        (status, in) -> status == NotaryWire.Status.FORBIDDEN);
  }

  private Instant commitTime(TxId id) {
    return read(
        ledger.invokeUnordered(
            NotaryWire.Request.COMMIT_TIME.start().digest(id.value()).toByteArray()),
        (status, in) -> time(in));
  }

  private static Instant time(Decoder in) throws DecodeException {
    return Instant.EPOCH.plus(in.i64(), ChronoUnit.MICROS);
  }

  private static <T> T read(byte[] reply, Fields<T> fields) {
    try {
      Decoder in = new Decoder(reply, CodecLimits.DEFAULTS);
      return fields.read(NotaryWire.head(in, NotaryWire.Status.values()), in);
    } catch (DecodeException e) {
      throw new InvocationException(
          InvocationException.Outcome.EXECUTED,
          "the group does not answer as a notary does: " + e.getMessage());
    }
  }
}
