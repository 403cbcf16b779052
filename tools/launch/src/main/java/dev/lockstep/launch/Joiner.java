package dev.lockstep.launch;

import com.fasterxml.jackson.databind.JsonNode;
import dev.lockstep.config.ClusterConfig;
import dev.lockstep.config.ClusterDirectory;
import dev.lockstep.config.Contact;
import dev.lockstep.config.Durability;
import dev.lockstep.config.Owner;
import dev.lockstep.config.ReplicaDirectory;
import dev.lockstep.network.wire.ProgressQuery;
import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.view.View;
import dev.lockstep.storage.ReplicaLog;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The steps by which a new replica joins a group. Each step does nothing if it is done already.
 * Until the last one, a file in the replica's folder names the command that made it, so that the
 * same command finds the replica again after an interruption.
 */
@NullMarked
public final class Joiner {
  private static final String UNFINISHED = "joining";
  private static final int FIRST_PORT = 7000;
  private static final int PORTS_PER_REPLICA = 10;
  private static final int PROGRESS_SECONDS = 5;
  private static final int POLL_MILLIS = 50;

  private final GroupSession group;
  private final int id;
  private final Path folder;

  /** A replica that {@code cluster.yaml} names already. */
  public Joiner(GroupSession group, int id) {
    this.group = group;
    this.id = id;
    folder = group.directory().replica(id);
  }

  /**
   * Finds the replica that this command left unfinished, or makes the folder of a new one.
   *
   * @param command what is being done, like {@code replace 0}
   * @param host where it will run; null for where the replicas on this machine do
   * @param basePort of its ports; 0 for the next free ones
   */
  public static Joiner prepare(
      GroupSession group, String command, @Nullable String host, int basePort) throws IOException {
    refuseProposal(group);
    group.requireManagerKey();
    for (ClusterConfig.Member joined : group.directory().cluster().joined()) {
      Joiner found = new Joiner(group, joined.id());
      if (found.unfinishedCommand().equals(command) && !group.wasRemoved(found.id)) {
        group.say("Replica %d: continuing where an earlier '%s' stopped", found.id, command);
        return found;
      }
    }
    Joiner made = new Joiner(group, make(group, host, basePort));
    Files.writeString(made.folder.resolve(UNFINISHED), command + "\n");
    group.say("Replica %d: its folder is %s/", made.id, made.folder);
    return made;
  }

  /** Keys are not made for a change that may never be approved. */
  public static void refuseProposal(GroupSession group) throws IOException {
    if (group.isProposing()) {
      throw new IOException(
          "--propose needs --public FILE here; 'lockstep replica-keygen' writes that file");
    }
  }

  private String unfinishedCommand() throws IOException {
    Path file = folder.resolve(UNFINISHED);
    return Files.exists(file) ? Files.readString(file).strip() : "";
  }

  private static int make(GroupSession group, @Nullable String hostOrNull, int basePort)
      throws IOException {
    ClusterDirectory directory = group.directory();
    List<ClusterConfig.Member> all = new ArrayList<>(directory.cluster().everybody().toList());
    group.manager().chain().stream()
        .flatMap(each -> each.view().everybody())
        .forEach(member -> all.add(group.contact(member)));
    int id = all.stream().mapToInt(ClusterConfig.Member::id).max().orElse(-1) + 1;
    while (Files.exists(directory.replica(id))) {
      id++; // left by a command that was interrupted before it wrote cluster.yaml
    }
    List<ReplicaDirectory> here =
        directory.replicas().isEmpty() ? List.of() : ReplicaProcesses.directories(directory);
    String host = hostOrNull == null ? localHost(directory, here) : hostOrNull;
    int highest =
        all.stream()
            .filter(member -> member.host().equalsIgnoreCase(host))
            .mapToInt(ClusterConfig.Member::peerPort)
            .max()
            .orElse(FIRST_PORT - PORTS_PER_REPLICA);
    int port = basePort > 0 ? basePort : highest + PORTS_PER_REPLICA;
    Durability durability =
        here.isEmpty() ? Durability.DURABLE : here.get(0).settings().durability();
    try {
      ClusterDirectory current =
          new ClusterDirectory(directory.path(), group.withAddressesOfView(), directory.views());
      group.changed(current.addReplica(id, host, port, durability, ReplicaLog::create));
    } catch (IllegalArgumentException e) {
      throw new GroupException(String.valueOf(e.getMessage()));
    }
    return id;
  }

  /**
   * The host of a replica that runs here, else of one whose folder is here, else of one with an
   * address of this machine.
   */
  static String localHost(ClusterDirectory directory, List<ReplicaDirectory> here)
      throws IOException {
    if (here.isEmpty()) {
      for (ClusterConfig.Member member : directory.group()) {
        String host =
            Contact.of(directory.view().anyOrNull(member.id()), directory.cluster()).host();
        if (isThisMachine(host)) {
          return host;
        }
      }
      throw new GroupException(
          "the new replica would start on this machine, but no replica's folder or address is here;"
              + " add it with 'view add --host HOST' and 'view promote', and use 'view remove' for"
              + " one that it replaces");
    }
    int like = here.get(0).settings().id();
    for (ReplicaDirectory replica : here) {
      if (AdminClient.status(replica).statusOrNull() != null) {
        like = replica.settings().id();
        break;
      }
    }
    return Contact.of(directory.view().anyOrNull(like), directory.cluster()).host();
  }

  private static boolean isThisMachine(String host) throws IOException {
    try {
      for (InetAddress address : InetAddress.getAllByName(host)) {
        if (address.isLoopbackAddress() || NetworkInterface.getByInetAddress(address) != null) {
          return true;
        }
      }
      return false;
    } catch (UnknownHostException e) {
      return false;
    }
  }

  /** Its folder, opened without its keys. */
  public ReplicaDirectory directory() throws IOException {
    return ReplicaDirectory.openWithoutKeys(folder);
  }

  /** Starts it here, and waits until it listens. */
  private void start(LocalProcesses processes, ReplicaProcesses.Command command)
      throws IOException, InterruptedException {
    ReplicaDirectory replica = directory();
    ProcessSpec spec = ReplicaProcesses.of(replica, command);
    if (processes.find(spec).isPresent() || ReplicaProcesses.isInUse(replica)) {
      return;
    }
    RunningProcess process = processes.start(spec);
    group.say("Replica %d: started as process %d", id, process.handle().pid());
    ProgressWatch watch = watch();
    while (!AdminClient.status(replica).isOf(process.handle())) {
      watch
          .look(spec.logFile(), List.of())
          .ifPresent(news -> group.say("Replica %d: %s", id, news));
      if (!ProcessTable.isRunning(process.handle()) || watch.hasStalled()) {
        throw new GroupException(
            "replica %d does not start; fix the cause and run this command again. The last line in %s: %s"
                .formatted(id, spec.logFile(), process.lastLine()));
      }
      Thread.sleep(POLL_MILLIS);
    }
  }

  /**
   * Makes it a learner, and starts it here. {@link #awaitReady} follows, and then {@link #promote},
   * {@link #takePlaceOf} or {@link #finish}.
   *
   * @param commands gives the command that runs the replica in a folder
   */
  public void launch(
      LocalProcesses processes, Function<ReplicaDirectory, ReplicaProcesses.Command> commands)
      throws IOException, InterruptedException {
    follow();
    start(processes, commands.apply(directory()));
  }

  private ProgressWatch watch() {
    return new ProgressWatch(Duration.ofSeconds(group.timeoutSeconds()));
  }

  /** Makes it a learner. */
  public void follow() throws InterruptedException {
    if (group.manager().view().anyOrNull(id) == null) {
      ClusterConfig.Member joiner = group.directory().cluster().member(id);
      group.change(now -> now.withLearner(Contact.toView(joiner)));
    }
  }

  /** Waits until it has the state of the group, for as long as it advances. */
  public void awaitReady() throws IOException, InterruptedException {
    ProgressWatch watch = watch();
    while (!group.manager().view().contains(id)) {
      try {
        group.manager().awaitReady(id, Math.min(PROGRESS_SECONDS, group.timeoutSeconds()));
        group.say("Replica %d: has the state", id);
        return;
      } catch (TimeoutException e) {
        String progress = look(watch);
        if (watch.hasStalled()) {
          throw new GroupException(
              "replica %d has not caught up after %s and stays a learner; run this command again to continue"
                  .formatted(id, watch.standstill()));
        }
        group.say("Replica %d: %s", id, progress);
      }
    }
  }

  /** Returns what to tell the operator. */
  private String look(ProgressWatch watch) throws IOException {
    Path log = folder.resolve("replica.log");
    boolean isHere = Files.isDirectory(folder);
    JsonNode status = isHere ? AdminClient.status(directory()).statusOrNull() : null;
    return (status == null
            ? watch.hear(log, askProgress())
            : watch.look(log, Progress.inStatus(status)))
        .orElse("has not caught up yet" + (isHere ? "; its log is " + log : ""));
  }

  /** Empty if it does not answer, or runs an earlier release. */
  private List<Progress> askProgress() {
    if (group.manager().view().anyOrNull(id) == null) {
      return List.of();
    }
    try {
      Optional<ProgressQuery> answer =
          ProgressQuery.decode(
              group
                  .proxy()
                  .askOne(id, ProgressQuery.QUESTION.array())
                  .orTimeout(1, TimeUnit.SECONDS)
                  .join());

      return answer.map(Progress::of).orElse(List.of());
    } catch (CompletionException e) {
      return List.of();
    }
  }

  /** Gives it a vote. */
  public void promote() throws IOException, InterruptedException {
    View view = group.manager().view();
    if (view.contains(id)) {
      group.say("Replica %d is already a member.", id);
    } else {
      group.change(now -> now.withMember(view.anyOrNull(id)));
    }
    if (unfinishedCommand().startsWith("add")) {
      finish();
    }
  }

  /** Gives it the role and the weight of another replica, which is removed. */
  public void takePlaceOf(int old) throws IOException, InterruptedException {
    View view = group.manager().view();
    View.Member joiner = view.anyOrNull(id).withWeight(view.anyOrNull(old).weight());
    Bytes owner = Owner.keysOf(view).get(old);
    if (owner != null) {
      group.nameOwner(id, owner);
    }
    group.change(now -> (view.contains(old) ? now.withMember(joiner) : now).without(old));
    finish();
  }

  /** The next command of the same kind makes another replica. */
  public void finish() throws IOException {
    Files.deleteIfExists(folder.resolve(UNFINISHED));
  }
}
