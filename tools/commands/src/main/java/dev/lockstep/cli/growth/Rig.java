package dev.lockstep.cli.growth;

import dev.lockstep.client.ServiceProxy;
import java.io.IOException;
import java.net.http.HttpRequest;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;

/** Runs the programs of one {@link Scenario} in a folder of its own, and measures them. */
@NullMarked
public interface Rig {
  /** How an item is called. That says whose processor time counts beside the servers'. */
  enum Via {
    /** The caller's too. */
    JAVA,
    /** Nobody's, because the caller is not Lockstep's. */
    HTTP,
    /** Likewise. */
    GRPC,
    /** The command's, with its start. */
    COMMAND
  }

  /** A part of a measurement. */
  interface Step {
    void run() throws Exception;
  }

  /** Gets a number that no earlier call of the item had. */
  interface Call {
    CompletableFuture<?> start(int number) throws Exception;
  }

  Path folder();

  /** Runs {@code lockstep} in the folder, and returns its output. Spaces separate the arguments. */
  String lockstep(String line) throws IOException, InterruptedException;

  /** Runs a command that founds a group, with free ports. */
  void init(String line) throws IOException, InterruptedException;

  /** Closes the client, and stops the group {@code g}. */
  void down() throws IOException, InterruptedException;

  /** A client of the group {@code g}, which the rig closes. */
  ServiceProxy proxy() throws IOException;

  /** The port of a gateway of {@code g}, which this command starts unless it runs. */
  int gateway(String command) throws IOException, InterruptedException;

  /** A request to the HTTP gateway. */
  HttpRequest.Builder request(String path) throws IOException, InterruptedException;

  /** Makes such a request, which fails unless it succeeds. An empty body is none. */
  CompletableFuture<?> http(String method, String path, String body)
      throws IOException, InterruptedException;

  /** Makes the calls with these numbers, 64 at a time, and measures nothing. */
  void all(int from, int to, Call call) throws Exception;

  /** Measures a call that can be made any number of times, 64 at a time. */
  void calls(String item, Via via, Call call) throws Exception;

  /** Measures a step that does so many of an item. Each run follows its own preparation. */
  void steps(String item, Via via, int count, Step prepare, Step step) throws Exception;

  /** Measures the median time that one call at a time takes, in place of the processor time. */
  void delay(String item, Via via, Call call) throws Exception;

  /** Measures a command that does so many of an item. */
  default void command(String item, int count, String line) throws Exception {
    steps(item, Via.COMMAND, count, () -> {}, () -> lockstep(line));
  }

  /** Measures a call that blocks. */
  default void each(String item, Step call) throws Exception {
    calls(
        item,
        Via.JAVA,
        number -> {
          call.run();
          return CompletableFuture.completedFuture(call);
        });
  }

  /** Spreads the numbers of calls over the entries. */
  static int spread(int number, int size) {
    return (int) (number * 2_654_435_761L % size);
  }
}
