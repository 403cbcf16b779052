package dev.lockstep.config;

import dev.lockstep.crypto.ClientAuthority;
import dev.lockstep.crypto.ClientCertificate;
import dev.lockstep.crypto.ClientCredentials;
import dev.lockstep.crypto.ManagerKey;
import dev.lockstep.crypto.ReplicaCredentials;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.protocol.view.Access;
import dev.lockstep.protocol.view.View;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * All files of a cluster in one folder, as {@code lockstep init} makes them:
 *
 * <pre>
 * cluster.yaml   public, the same for everybody
 * replica-N/     one replica: settings, keys, data
 * client/        a first client; more are in client-NAME/
 * authority/     the key that makes clients; belongs to whoever decides who may be one
 * manager/       the key that changes the group while it runs
 * views          who the group has been since it was made; public
 * </pre>
 *
 * <p>A replica on a machine of its own needs its folder there, and {@code cluster.yaml} beside it.
 *
 * @param path the folder
 * @param views how the group was seen to change
 */
public record ClusterDirectory(Path path, ClusterConfig cluster, KnownViews views) {
  static final String CLUSTER_FILE = "cluster.yaml";
  private static final Path SHARED = Path.of("..", CLUSTER_FILE);
  private static final Path DATA = Path.of("data");
  private static final String FIRST_CLIENT = "client";
  private static final String AUTHORITY = "authority";
  private static final Path MANAGER_KEY = Path.of("manager", "key.pem");
  private static final String REPLICA = "replica-";
  static final String MEMBER_FILE = "public.yaml";

  /**
   * Writes a new cluster, with {@linkplain ReplicaSettings#defaults default settings}.
   *
   * @param path the folder; made if it is missing
   * @throws IOException with one sentence; nothing that exists is ever overwritten
   */
  public static ClusterDirectory create(
      Path path, ClusterConfig cluster, ClusterKeys keys, Durability durability, VoteFiles votes)
      throws IOException {
    return create(
        path,
        cluster,
        keys,
        cluster.members().stream()
            .map(member -> ReplicaSettings.defaults(member, DATA, durability).withRoomFor(cluster))
            .toList(),
        votes);
  }

  /**
   * Writes a new cluster.
   *
   * @param path the folder; made if it is missing
   * @param settings of each replica; {@link ReplicaSettings#data} relative to its own folder
   * @throws IOException with one sentence; nothing that exists is ever overwritten
   */
  public static ClusterDirectory create(
      Path path,
      ClusterConfig cluster,
      ClusterKeys keys,
      List<ReplicaSettings> settings,
      VoteFiles votes)
      throws IOException {
    ClusterDirectory made = new ClusterDirectory(path, cluster, KnownViews.of(List.of()));
    made.refuseToOverwrite(true);
    for (int i = 0; i < settings.size(); i++) {
      ReplicaSettings each = settings.get(i);
      made.writeReplica(each, keys.replicas().get(i), cluster.configurationDigest(), votes);
    }
    made.writePublic(keys);
    return made;
  }

  /**
   * Writes a cluster of replicas that others have made, or are in this folder already: all but
   * their folders.
   *
   * @param keys of its authority and its manager
   * @throws IOException with one sentence; nothing that exists is ever overwritten
   */
  public static ClusterDirectory join(Path path, ClusterConfig cluster, ClusterKeys keys)
      throws IOException {
    ClusterDirectory made = new ClusterDirectory(path, cluster, KnownViews.of(List.of()));
    made.refuseToOverwrite(false);
    made.writePublic(keys);
    return made;
  }

  /**
   * Makes a replica for a cluster that is not there yet, with keys that never leave this machine.
   *
   * @param path the folder in which {@code cluster.yaml} will be; made if it is missing
   * @param id its number; each replica of the cluster needs one of its own
   * @param host as others reach it
   * @return the public file that {@link #members} reads
   * @throws IOException with one sentence; nothing that exists is ever overwritten
   */
  public static Path generateReplica(
      Path path, int id, String host, int basePort, Durability durability, VoteFiles votes)
      throws IOException {
    ReplicaCredentials credentials = ReplicaCredentials.generate("replica-" + id);
    ClusterConfig.Member member =
        ClusterConfig.Member.of(id, credentials, host, basePort, basePort + 1);
    Path folder = path.resolve(REPLICA + id);
    Folders.refuseToOverwrite(folder);
    // Which configuration it will be is not known; the first start says so.
    writeReplica(
        folder,
        ReplicaSettings.defaults(member, DATA, durability),
        credentials,
        Digest.ZERO,
        votes);
    Path file = folder.resolve(MEMBER_FILE);
    DurableFile.write(file, ClusterFile.write(member));
    return file;
  }

  /**
   * Gives a replica a new TLS key, and its digest to {@code cluster.yaml}. The signing key stays:
   * what it signed is in the logs.
   *
   * @throws IOException with one sentence if the replica's folder is not here
   */
  public void renewTlsKey(int id) throws IOException {
    ReplicaDirectory replica = ReplicaDirectory.openWithoutKeys(replica(id));
    ReplicaCredentials renewed = ReplicaCredentials.load(replica.path()).withNewTlsKey();
    renewed.replaceTls(replica.path());
    with(cluster.withTlsPin(id, renewed.tlsPin()));
  }

  /**
   * Reads the public files of replicas.
   *
   * @throws IOException with one sentence that names the file and what is wrong
   */
  public static List<ClusterConfig.Member> members(List<Path> files) throws IOException {
    List<ClusterConfig.Member> members = new ArrayList<>();
    for (Path file : files) {
      Owner.read(file).forEach(owner -> members.add(owner.replica()));
    }
    return members;
  }

  private void writeReplica(
      ReplicaSettings settings, ReplicaCredentials keys, Digest configuration, VoteFiles votes)
      throws IOException {
    writeReplica(replica(settings.id()), settings, keys, configuration, votes);
    ReleaseMark.addTo(replica(settings.id()), view().rulesVersion());
  }

  private static void writeReplica(
      Path path,
      ReplicaSettings settings,
      ReplicaCredentials keys,
      Digest configuration,
      VoteFiles votes)
      throws IOException {
    Path folder = createPrivate(path);
    keys.write(folder);
    DurableFile.write(
        folder.resolve(ReplicaDirectory.FILE), new ReplicaFile(SHARED, settings).write());
    // A replica without one has lost its votes (RULES 27), so only a new one may be given one.
    votes.create(folder.resolve(settings.data().orElse(DATA)), configuration, settings.id());
  }

  private void writePublic(ClusterKeys keys) throws IOException {
    Files.createDirectories(path);
    if (cluster.managers().keys().contains(keys.manager().publicKey())) {
      createPrivate(path.resolve(MANAGER_KEY).getParent());
      keys.manager().write(path.resolve(MANAGER_KEY));
    }
    if (cluster.clientAuthorities().contains(keys.authority().certificate())) {
      keys.authority().write(createPrivate(path.resolve(AUTHORITY)));
    }
    writeClient(
        path.resolve(FIRST_CLIENT),
        cluster.isOpen()
            ? ClientCredentials.selfSigned(FIRST_CLIENT)
            : Clients.ofOwner(this, FIRST_CLIENT, ClientAuthority.LONG));
    // Last: a folder without it is no cluster.
    DurableFile.write(clusterFile(), ClusterFile.write(cluster));
  }

  private void refuseToOverwrite(boolean withReplicas) throws ConfigException {
    List<Path> targets = new ArrayList<>();
    targets.add(clusterFile());
    if (withReplicas) {
      cluster.members().forEach(member -> targets.add(replica(member.id())));
    }
    targets.add(path.resolve(FIRST_CLIENT));
    targets.add(path.resolve(AUTHORITY));
    targets.add(path.resolve(MANAGER_KEY).getParent());
    for (Path target : targets) {
      Folders.refuseToOverwrite(target);
    }
    if (Files.exists(path) && !Files.isDirectory(path)) {
      throw new ConfigException(path + " is a file but must be a folder");
    }
  }

  /**
   * Reads the cluster's file.
   *
   * @throws IOException with one sentence that names the file and what is wrong
   */
  public static ClusterDirectory open(Path path) throws IOException {
    Path file = path.resolve(CLUSTER_FILE);
    Folders.require(
        file,
        path
            + " is not a cluster folder: it has no "
            + CLUSTER_FILE
            + (Files.exists(path.resolve(ReplicaDirectory.FILE))
                ? "; it is a replica's folder, so give the folder that contains it"
                : "; copy your group's there, or create a group with 'lockstep init'"));
    ClusterConfig read = ClusterFile.read(file);
    return new ClusterDirectory(path, read, KnownViews.in(path.resolve(KnownViews.FILE), read));
  }

  /** Writes the public file anew, as a whole. */
  public ClusterDirectory with(ClusterConfig changed) throws IOException {
    DurableFile.write(clusterFile(), ClusterFile.write(changed));
    return new ClusterDirectory(path, changed, views);
  }

  /** The public file. */
  public Path clusterFile() {
    return path.resolve(CLUSTER_FILE);
  }

  /** Where the files of a replica are, if they are here. */
  public Path replica(int id) {
    return path.resolve(REPLICA + id);
  }

  /** The folder of the client that {@code init} made. */
  public Path firstClient() {
    return path.resolve(FIRST_CLIENT);
  }

  /** The newest view of the group that was seen from here. */
  public View view() {
    return views.newest(cluster.view());
  }

  /** Where those are who belong to the group by that view: members, then learners. */
  public List<ClusterConfig.Member> group() {
    return view().everybody().map(each -> Contact.of(each, cluster)).toList();
  }

  /**
   * Makes the folder and the keys of a replica that shall join the group, and names it in {@code
   * cluster.yaml}.
   *
   * @param basePort for peers; the next ones are for clients and the admin endpoint
   * @throws IllegalArgumentException with one sentence if others have its number or its ports
   */
  public ClusterDirectory addReplica(
      int id, String host, int basePort, Durability durability, VoteFiles votes)
      throws IOException {
    ReplicaCredentials credentials = ReplicaCredentials.generate(REPLICA + id);
    ClusterConfig.Member member =
        ClusterConfig.Member.of(id, credentials, host, basePort, basePort + 1);
    ClusterConfig changed = cluster.withJoined(member);
    Folders.refuseToOverwrite(replica(id));
    writeReplica(
        ReplicaSettings.defaults(member, DATA, durability).withRoomFor(cluster),
        credentials,
        cluster.configurationDigest(),
        votes);
    return with(changed);
  }

  /** The managers' keys that are here. */
  public List<ManagerKey> managerKeys() throws IOException {
    return ManagerFiles.keysIn(path);
  }

  /** The folders of those replicas of the group that are here. */
  public List<Path> replicas() {
    return group().stream().map(member -> replica(member.id())).filter(Files::isDirectory).toList();
  }

  /**
   * Makes a new client with the role {@code writer} that may connect for {@link
   * ClientAuthority#LONG}.
   */
  public ClientDirectory issueClient(String name) throws IOException {
    return issueClient(name, ClientAuthority.LONG);
  }

  /** Makes a new client with the role {@code writer}. */
  public ClientDirectory issueClient(String name, Duration life) throws IOException {
    return issueClient(name, life, List.of(Access.WRITER));
  }

  /**
   * Makes a new client, in {@code client-NAME/}.
   *
   * @param life how long it may connect
   * @throws IOException with one sentence if the name will not do, is taken, the authority's key is
   *     not here, or its organisation may not give a role
   */
  public ClientDirectory issueClient(String name, Duration life, List<String> roles)
      throws IOException {
    Clients.enrol(this, new Clients.Order(name, life, roles, null), null);
    return ClientDirectory.open(Clients.folder(this, name));
  }

  /**
   * Makes a client with the role {@code writer} of somebody who keeps the key to himself: all but
   * {@code key.pem}, in {@code client-NAME/}.
   *
   * @param request a certificate signing request
   * @throws IOException as {@link #issueClient}, or if it is no such request
   */
  public ClientCertificate certifyClient(String name, Duration life, Path request)
      throws IOException {
    return Clients.enrol(
        this, new Clients.Order(name, life, List.of(Access.WRITER), null), request);
  }

  Path newClient(String name) throws ConfigException {
    if (!ClusterConfig.NAME.matcher(name).matches()) {
      throw new ConfigException(
          "'"
              + name
              + "' is not a valid client name; use 1 to 40 letters, digits, '.', '-' and '_'");
    }
    Path folder =
        name.equals(FIRST_CLIENT) && !Files.exists(firstClient()) ? firstClient() : client(name);
    if (Files.exists(folder, LinkOption.NOFOLLOW_LINKS)) {
      throw new ConfigException(
          folder + " exists already and keys are never overwritten; choose another name");
    }
    return folder;
  }

  /** Where the files of the client with this name are, if they are here. */
  public Path client(String name) {
    return path.resolve(FIRST_CLIENT + "-" + name);
  }

  /**
   * Makes a new client authority, whose clients are let in beside those of the others. The folder
   * of the one before is renamed.
   *
   * @return where the folder of the one before is now, if it was here
   * @throws IOException with one sentence if the cluster is open
   */
  public Path renewAuthority() throws IOException {
    return AuthorityRenewal.run(this, path.resolve(AUTHORITY));
  }

  /**
   * Lets in clients of the newest authority only.
   *
   * @throws IOException as {@link #renewAuthority}
   */
  public void endOtherAuthorities() throws IOException {
    ClusterRules.requireAuthority(cluster, clusterFile());
    if (Organisations.areIn(view())) {
      throw new ConfigException(
          "the group's view names its authorities; 'lockstep client-authority DIR --only' drops them there");
    }
    with(
        ClusterCopies.withReplacedAuthorities(
            cluster, List.of(Authorities.find(this, null).certificate())));
  }

  /**
   * Notes that a client may not connect any more.
   *
   * @param client its name, if its folder is here, or its identity as logs show it
   * @return the file that all replicas need beside {@code cluster.yaml}
   * @throws IOException with one sentence if there is no such client
   */
  public Path revokeClient(String client) throws IOException {
    Path file = path.resolve(RevokedClients.FILE);
    RevokedClients.add(file, Map.of(clientId(client), client));
    return file;
  }

  /**
   * Notes that an organisation has revoked its client, so that a restore here keeps that.
   *
   * @param isForAll whether that binds the other organisations too
   */
  public void noteRevoked(ClientId client, String organisation, boolean isForAll)
      throws IOException {
    RevokedClients.add(
        path.resolve(RevokedClients.FILE),
        Map.of(
            isForAll ? client : client.within(organisation),
            RevokedClients.remark(client, organisation)));
  }

  /**
   * The identity of a client.
   *
   * @param client its name, if its folder is here, or its identity as logs show it
   */
  public ClientId clientId(String client) throws IOException {
    Path folder = client.equals(FIRST_CLIENT) ? firstClient() : client(client);
    Optional<ClientId> id =
        Files.isDirectory(folder)
            ? Optional.of(ClientCertificate.load(folder).id())
            : RevokedClients.parse(client);
    return id.orElseThrow(() ->
        new ConfigException(
            "there is no folder "
                + folder
                + ", and '"
                + client
                + "' is not a client identity like c12ab-34cd"));
  }

  void writeClient(Path folder, ClientCredentials credentials) throws IOException {
    createPrivate(folder);
    credentials.write(folder);
    writeSettings(folder);
  }

  static void writeSettings(Path folder) throws IOException {
    Files.writeString(
        folder.resolve(ClientDirectory.FILE),
        new ClientFile(SHARED, ClientSettings.defaults()).write());
  }

  /** Makes a folder for its owner only, where the file system knows owners; also those above it. */
  public static Path createPrivate(Path folder) throws IOException {
    return Folders.createPrivate(folder);
  }
}
