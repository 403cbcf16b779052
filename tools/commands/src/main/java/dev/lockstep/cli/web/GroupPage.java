package dev.lockstep.cli.web;

import java.net.URI;
import java.time.Duration;
import org.jspecify.annotations.NullMarked;

/** A running web page that shows a group. */
@NullMarked
public interface GroupPage extends AutoCloseable {
  /** What to open in a browser. It contains the page's secret. */
  URI address();

  /** Opens the page in the desktop's browser; returns false if there is none. */
  boolean open();

  /** Waits until a browser shows the page, or the time is over. */
  void awaitViewer(Duration patience) throws InterruptedException;

  /** Adds a sentence to the page's timeline. */
  void note(String text);

  @Override
  void close();
}
