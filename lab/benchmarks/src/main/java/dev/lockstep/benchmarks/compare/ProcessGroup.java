package dev.lockstep.benchmarks.compare;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.lockstep.benchmarks.Caller;
import dev.lockstep.testkit.process.FreePorts;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** A {@link Contestant}'s replicas, each in a process of its own. */
final class ProcessGroup implements Group {
  private static final int END_SECONDS = 3;

  private final Contestant contestant;
  private final Contestant.Layout layout;
  private final List<Process> replicas = new ArrayList<>();
  private int clients;

  ProcessGroup(Side side, Path folder) throws Exception {
    contestant =
        Class.forName(side.contestant())
            .asSubclass(Contestant.class)
            .getDeclaredConstructor()
            .newInstance();
    layout =
        new Contestant.Layout(
            FreePorts.find(side.replicas() * Contestant.Layout.PORTS),
            side.faults(),
            side.synced(),
            folder);
    try {
      for (int id = 0; id < side.replicas(); id++) {
        replicas.add(start(side.contestant(), id));
      }
    } catch (IOException e) {
      close();
      throw e;
    }
  }

  private Process start(String name, int id) throws IOException {
    List<String> command =
        JavaProcess.command(
            ReplicaMain.class,
            System.getProperty("java.class.path"),
            System.getProperty("java.io.tmpdir"),
            List.of());
    command.add(name);
    command.add(new ObjectMapper().writeValueAsString(layout));
    command.add(Integer.toString(id));
    Path log = layout.folder().resolve("replica-" + id + ".log");
    Process process = new ProcessBuilder(command).redirectError(log.toFile()).start();
    BufferedReader out = process.inputReader();
    for (String line = out.readLine(); line != null; line = out.readLine()) {
      if (line.equals(ReplicaMain.STARTED)) {
        JavaProcess.drain(out);
        return process;
      }
    }
    throw new IOException("replica " + id + " has ended: " + JavaProcess.lastLine(log));
  }

  @Override
  public Clients connect(Load load) throws Exception {
    List<Contestant.Connection> connections = new ArrayList<>();
    for (int i = 0; i < (load.own() ? load.clients() : 1); i++) {
      int calls = load.own() ? load.inFlight() : load.calls();
      connections.add(contestant.connect(layout, clients++, calls));
    }
    List<Caller> callers =
        load.own()
            ? List.copyOf(connections)
            : Collections.nCopies(load.clients(), connections.get(0));
    return new Clients() {
      @Override
      public List<Caller> callers() {
        return callers;
      }

      @Override
      public void close() {
        connections.forEach(Contestant.Connection::close);
      }
    };
  }

  @Override
  public byte[] operation(int bytes) {
    return new byte[bytes];
  }

  @Override
  public Use use() throws IOException {
    for (int id = 0; id < replicas.size(); id++) {
      if (!replicas.get(id).isAlive()) {
        throw new IOException(
            "replica "
                + id
                + " has ended: "
                + JavaProcess.lastLine(layout.folder().resolve("replica-" + id + ".log")));
      }
    }
    return Use.of(replicas.stream().map(Process::toHandle).toList());
  }

  @Override
  public void close() {
    // They end with their input, and clean up; who hangs is killed.
    for (Process replica : replicas) {
      try {
        replica.getOutputStream().close();
      } catch (IOException e) {
        replica.destroyForcibly();
      }
    }
    for (Process replica : replicas) {
      replica
          .onExit()
          .completeOnTimeout(replica, END_SECONDS, TimeUnit.SECONDS)
          .thenApply(Process::destroyForcibly)
          .thenCompose(Process::onExit)
          .join();
    }
  }
}
