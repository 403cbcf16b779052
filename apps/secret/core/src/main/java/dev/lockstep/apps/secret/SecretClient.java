package dev.lockstep.apps.secret;

import dev.lockstep.apps.secret.SecretException.Reason;
import dev.lockstep.client.ServiceProxy;
import dev.lockstep.protocol.bytes.Encoder;
import dev.lockstep.protocol.view.Domains;
import dev.lockstep.protocol.view.View;
import dev.lockstep.services.command.ByteReader;
import dev.lockstep.services.command.ByteWriter;
import dev.lockstep.services.command.QuotaClient;
import dev.lockstep.services.command.RefusedException;
import dev.lockstep.services.command.Remote;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;

/**
 * Writes and reads the secrets of a {@link SecretService}. Values are encrypted and decrypted here.
 * Methods throw {@link SecretException}, and what the proxy throws. Safe for any number of threads.
 */
@NullMarked
public final class SecretClient {
  /** The longest value. */
  public static final int MAX_VALUE_BYTES = Envelope.MAX_VALUE_BYTES;

  /**
   * How long a write waits for the keys of the last f members. Without its key one gets no share.
   */
  private static final Duration LAST_MEMBERS = Duration.ofSeconds(2);

  private static final int MAX_RECORD_BYTES = 16 << 10;

  private final ServiceProxy proxy;
  private final Remote remote;
  private final byte[] cluster;
  private final Duration patience;
  private final SecureRandom random = new SecureRandom();

  private record Opened(SecretInfo info, byte[] value) {}

  /**
   * A client.
   *
   * @param patience how long to wait for the members' keys or shares
   */
  public SecretClient(ServiceProxy proxy, Duration patience) {
    this.proxy = proxy;
    this.patience = patience;
    remote = new Remote(proxy, Operation.FORMAT);
    cluster = proxy.cluster();
  }

  /**
   * Creates a secret that this client owns, or replaces the value of one that it created. The
   * readers are added.
   */
  public SecretInfo put(String name, byte[] value, List<UUID> readers) {
    requireAllowedSize(name, value);
    long version = 0;
    try {
      SecretInfo before = describe(name);
      // Anybody can take a name first, make this client an owner too, and wait for the value.
      if (!creator(name).equals(proxy.id())) {
        boolean isOwner = before.owners().contains(proxy.id());
        throw new SecretException(name, isOwner ? Reason.CREATED_BY_ANOTHER : Reason.NOT_AN_OWNER);
      }
      version = before.version();
    } catch (SecretException e) {
      if (e.reason() != Reason.UNKNOWN) {
        throw e;
      }
    }
    write(name, version + 1, value, readers);
    return describe(name);
  }

  /**
   * Replaces the value of a secret, whoever created it. All its owners and readers can read the new
   * value, so check them with {@link #describe} first. The readers are added.
   */
  public SecretInfo putAsCoOwner(String name, byte[] value, List<UUID> readers) {
    requireAllowedSize(name, value);
    write(name, describe(name).version() + 1, value, readers);
    return describe(name);
  }

  private static void requireAllowedSize(String name, byte[] value) {
    if (value.length > MAX_VALUE_BYTES) {
      throw new SecretException(name, Reason.TOO_LARGE);
    }
  }

  private UUID creator(String name) {
    return call(name, command(Operation.HISTORY, name).i64(0), false, in -> page(in, Event::read))
        .get(0)
        .client();
  }

  /** Reads a value. The group records that first. */
  public byte[] get(String name) {
    return open(name).value;
  }

  /** Writes the value again under a new key, for the present members. Only an owner can. */
  public SecretInfo reshare(String name) {
    if (!describe(name).owners().contains(proxy.id())) {
      throw new SecretException(name, Reason.NOT_AN_OWNER);
    }
    Opened opened = open(name);
    write(name, opened.info.version() + 1, opened.value, List.of());
    return describe(name);
  }

  /** Removes the value and the readers. The name stays with its owners, and its history stays. */
  public void delete(String name) {
    call(name, command(Operation.DELETE, name), true, reply -> true);
  }

  /** Makes a client a reader, or an owner. */
  public void grant(String name, UUID client, boolean asOwner) {
    call(name, command(Operation.GRANT, name).client(client).flag(asOwner), true, reply -> true);
  }

  /** Takes all rights from a client. It still knows what it has read. */
  public void revoke(String name, UUID client) {
    call(name, command(Operation.REVOKE, name).client(client), true, reply -> true);
  }

  /** What is public of a secret, also of a deleted one. */
  public SecretInfo describe(String name) {
    return call(name, command(Operation.DESCRIBE, name), false, SecretInfo::read);
  }

  /** All secrets that are not deleted, by name. */
  public List<SecretInfo> list() {
    return pages(
            "",
            (List<SecretInfo> read) ->
                Remote.command(Operation.FORMAT, Operation.LIST)
                    .text(read.isEmpty() ? "" : read.get(read.size() - 1).name()),
            SecretInfo::read)
        .stream()
        .filter(info -> !info.isDeleted())
        .toList();
  }

  /** The events of a secret, the oldest first. */
  public List<Event> history(String name) {
    return pages(name, read -> command(Operation.HISTORY, name).i64(read.size()), Event::read);
  }

  /**
   * What the managers must approve before values can be read; empty unless a restore needs that.
   */
  public Optional<Resumption> pendingResumption() {
    List<Domains.Restored> restores = proxy.trust().domains().restored();
    if (restores.isEmpty()) {
      return Optional.empty();
    }
    byte[] generation = new Encoder().digest(restores.get(restores.size() - 1).id()).toByteArray();
    ByteWriter query = Remote.command(Operation.FORMAT, Operation.RESUMED).text("");
    return Arrays.equals(call("", query, false, Resumption::read).generation(), generation)
        ? Optional.empty()
        : Optional.of(new Resumption(generation));
  }

  /** Returns false if the approval is not valid. */
  public boolean resume(Resumption resumption, byte[] approval) {
    return call("", resumption.command().bytes(approval), true, ByteReader::flag);
  }

  /** The quota of the whole state. */
  public QuotaClient quota() {
    return new QuotaClient(proxy, Operation.FORMAT);
  }

  /** The group has just answered, so the proxy knows the current view. */
  private void write(String name, long version, byte[] value, List<UUID> readers) {
    View view = proxy.view();
    if (view.mode() != View.Mode.BYZANTINE) {
      throw new SecretException(name, Reason.UNSAFE_GROUP);
    }
    SortedMap<Integer, byte[]> keys = keys(view);
    if (keys.size() <= 2 * view.faults()) {
      throw new SecretException(name, Reason.TOO_FEW_MEMBERS);
    }
    Envelope envelope =
        Sharing.seal(
            value,
            new Binding(cluster, name, version, proxy.id()),
            view.faults() + 1,
            keys,
            random);
    ByteWriter command = envelope.writeTo(command(Operation.PUT, name).i64(version));
    call(name, SecretInfo.writeClients(command, readers), true, reply -> true);
  }

  /** Each key comes over the connection that authenticates its member, so nobody can swap it. */
  private SortedMap<Integer, byte[]> keys(View view) {
    try (MemberPoll poll =
        new MemberPoll(
            proxy,
            members(view),
            ShareQueries.KEY_QUERY,
            (member, key) -> Hpke.seal(key, key, key).map(usable -> key))) {
      poll.await(keys -> keys.size() >= view.size() - view.faults(), patience);
      return poll.await(keys -> keys.size() == view.size(), LAST_MEMBERS);
    }
  }

  private static List<Integer> members(View view) {
    return view.members().stream().map(View.Member::replica).toList();
  }

  private Opened open(String name) {
    if (pendingResumption().isPresent()) {
      throw new SecretException(name, Reason.HELD);
    }
    Hpke oneTime = Hpke.generate(random);
    Map.Entry<SecretInfo, Records.Content> read =
        call(
            name,
            command(Operation.READ, name).bytes(oneTime.publicKey()),
            true,
            reply -> Map.entry(SecretInfo.read(reply), Records.Content.read(reply)));
    SecretInfo info = read.getKey();
    Envelope envelope = read.getValue().envelope();
    Binding binding = new Binding(cluster, name, info.version(), read.getValue().writer());
    Map<Integer, byte[]> shares = shares(info, envelope, binding, oneTime);
    return new Opened(
        info,
        Sharing.open(envelope, binding, shares)
            .orElseThrow(() -> new SecretException(name, Reason.WRITER_AT_FAULT)));
  }

  private Map<Integer, byte[]> shares(
      SecretInfo info, Envelope envelope, Binding binding, Hpke oneTime) {
    View view = proxy.view();
    List<Integer> holders = members(view).stream().filter(envelope.holders()::contains).toList();
    if (holders.size() < envelope.threshold()) {
      throw new SecretException(info.name(), Reason.TOO_FEW_SHARES);
    }
    byte[] query = ShareQueries.shareQuery(info.name(), info.version(), oneTime.publicKey());
    try (MemberPoll poll =
        new MemberPoll(
            proxy,
            holders,
            query,
            (member, answer) ->
                Arrays.equals(answer, ShareQueries.UNREADABLE)
                    ? Optional.of(answer)
                    : oneTime
                        .open(binding.released(member), answer)
                        .filter(
                            share ->
                                Sharing.matches(envelope.slotOf(member).orElseThrow(), share)))) {
      long deadline = System.nanoTime() + patience.toNanos();
      while (true) {
        SortedMap<Integer, byte[]> answers =
            poll.await(
                all -> all.size() == holders.size() || good(all).size() >= envelope.threshold(),
                Duration.ofSeconds(1));
        if (good(answers).size() >= envelope.threshold()) {
          return good(answers);
        } else if (answers.size() == holders.size()
            || System.nanoTime() - deadline > 0
            || Thread.currentThread().isInterrupted()) {
          boolean isBlamed = answers.size() - good(answers).size() > view.faults();
          throw new SecretException(
              info.name(), isBlamed ? Reason.WRITER_AT_FAULT : Reason.TOO_FEW_SHARES);
        } else if (!stillReadable(info)) {
          throw new SecretException(info.name(), Reason.CHANGED);
        }
      }
    }
  }

  /** Members give no share once the secret is replaced, or the reader is revoked. */
  private boolean stillReadable(SecretInfo read) {
    SecretInfo now = describe(read.name());
    return now.version() == read.version() && !now.isDeleted() && now.mayRead(proxy.id());
  }

  private static Map<Integer, byte[]> good(SortedMap<Integer, byte[]> answers) {
    Map<Integer, byte[]> shares = new TreeMap<>(answers);
    shares.values().removeIf(answer -> answer.length != Envelope.SHARE_BYTES);
    return shares;
  }

  private <T> List<T> pages(
      String name, Function<List<T>, ByteWriter> next, Remote.Results<T> record) {
    List<T> all = new ArrayList<>();
    for (int before = -1; all.size() > before; ) {
      before = all.size();
      all.addAll(call(name, next.apply(all), false, reply -> page(reply, record)));
    }
    return all;
  }

  private static <T> List<T> page(ByteReader reply, Remote.Results<T> record)
      throws RefusedException {
    List<T> page = new ArrayList<>();
    while (reply.flag()) {
      page.add(record.read(new ByteReader(reply.bytes(MAX_RECORD_BYTES))));
    }
    return page;
  }

  private static ByteWriter command(Operation operation, String name) {
    if (!SecretInfo.isName(name)) {
      throw new SecretException(name, Reason.INVALID_NAME);
    }
    return Remote.command(Operation.FORMAT, operation).text(name);
  }

  private <T> T call(String name, ByteWriter command, boolean ordered, Remote.Results<T> results) {
    return remote.call(
        new Remote.Call<>(
            command.toByteArray(),
            ordered,
            reply -> {
              if (!reply.flag()) {
                throw new SecretException(name, reply.constant(Reason.values()));
              }
              return results.read(reply);
            }));
  }
}
