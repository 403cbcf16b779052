package dev.lockstep.launch;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/** Starts a program that is no part of Lockstep, such as an operator's restart command. */
@NullMarked
public final class OtherProgram {
  private OtherProgram() {}

  /** It shares this process's input, output and environment, with these variables added. */
  public static Process start(List<String> command, Map<String, String> variables)
      throws IOException {
    ProcessBuilder builder = new ProcessBuilder(command).inheritIO();
    builder.environment().putAll(variables);
    return builder.start();
  }
}
