package dev.lockstep.cli.web;

import java.net.URI;
import org.jspecify.annotations.NullMarked;

/** A running web page that shows a group. */
@NullMarked
public interface GroupPage extends AutoCloseable {
  /** What to open in a browser. It contains the page's secret. */
  URI address();

  /** Adds a sentence to the page's timeline. */
  void note(String text);

  @Override
  void close();
}
