package dev.lockstep.config;

import dev.lockstep.protocol.client.ClientConfig;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;

/** Makes {@link ClientSettings}. Not thread-safe. */
@NullMarked
public final class ClientSettingsBuilder {
  private long callTimeoutMicros;
  private long readTimeoutMicros;
  private long retransmitMicros;
  private long retransmitCapMicros;
  private long openDeadlineMicros;
  private int queuedCalls;

  ClientSettingsBuilder(ClientSettings from) {
    callTimeoutMicros = from.timing().callTimeoutMicros();
    readTimeoutMicros = from.timing().readTimeoutMicros();
    retransmitMicros = from.timing().retransmitMicros();
    retransmitCapMicros = from.timing().retransmitCapMicros();
    openDeadlineMicros = from.timing().openDeadlineMicros();
    queuedCalls = from.queuedCalls();
  }

  /** How long a call may take before it fails with what is known of it. */
  public ClientSettingsBuilder callTimeout(Duration duration) {
    callTimeoutMicros = TimeUnit.MICROSECONDS.convert(duration);
    return this;
  }

  /** How long a read waits for a quorum before it is ordered instead. */
  public ClientSettingsBuilder readTimeout(Duration duration) {
    readTimeoutMicros = TimeUnit.MICROSECONDS.convert(duration);
    return this;
  }

  /** How long until a request is sent again; doubles with every retry. */
  public ClientSettingsBuilder retransmit(Duration duration) {
    retransmitMicros = TimeUnit.MICROSECONDS.convert(duration);
    return this;
  }

  /** The longest pause between two retries. */
  public ClientSettingsBuilder retransmitCap(Duration duration) {
    retransmitCapMicros = TimeUnit.MICROSECONDS.convert(duration);
    return this;
  }

  /** How long a request to open a session stays valid. */
  public ClientSettingsBuilder openDeadline(Duration duration) {
    openDeadlineMicros = TimeUnit.MICROSECONDS.convert(duration);
    return this;
  }

  /** Calls of one session that may wait; one more fails with BUSY. */
  public ClientSettingsBuilder queuedCalls(int value) {
    queuedCalls = value;
    return this;
  }

  /**
   * Makes the settings.
   *
   * @throws IllegalArgumentException with a sentence if a value is out of range
   */
  public ClientSettings build() {
    return new ClientSettings(
        new ClientConfig.Timing(
            retransmitMicros,
            retransmitCapMicros,
            readTimeoutMicros,
            callTimeoutMicros,
            openDeadlineMicros),
        queuedCalls);
  }
}
