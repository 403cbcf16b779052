package dev.lockstep.apps.secret;

import dev.lockstep.api.Invoker;
import dev.lockstep.apps.secret.SecretException.Reason;
import dev.lockstep.client.ServiceProxy;
import dev.lockstep.config.Generations;
import dev.lockstep.crypto.Hpke;
import dev.lockstep.protocol.bytes.Encoder;
import dev.lockstep.protocol.view.Domains;
import dev.lockstep.protocol.view.View;
import dev.lockstep.services.command.ByteReader;
import dev.lockstep.services.command.ByteWriter;
import dev.lockstep.services.command.QuotaClient;
import dev.lockstep.services.command.RefusedException;
import dev.lockstep.services.command.Remote;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.SortedMap;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.LongPredicate;
import java.util.stream.Stream;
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

  /** What a writer states in {@link #putIf}. */
  public enum PutOption {
    /** As in {@link #putAsCoOwner}. */
    CO_OWNER,
    /**
     * The value was never sent to the group, not even in a write that failed. Its {@link
     * Protection} then does not depend on earlier thresholds. The present value is read, and
     * refused.
     */
    NEW_VALUE
  }

  private enum Purpose {
    PUT,
    NEW_VALUE,
    RESHARE
  }

  /** A value, with what was public of its secret when it was read. */
  @SuppressWarnings("ArrayRecordComponent")
  public record Opened(SecretInfo info, byte[] value) {}

  /**
   * A client.
   *
   * @param patience how long to wait for the members' keys or shares
   */
  public SecretClient(ServiceProxy proxy, Duration patience) {
    this(proxy, proxy, patience);
  }

  /**
   * A client whose commands and reads go through another invoker of the same proxy. If that has an
   * idempotency key, do not make the key from a value: the replicas get its hash.
   */
  public SecretClient(ServiceProxy proxy, Invoker calls, Duration patience) {
    this.proxy = proxy;
    this.patience = patience;
    remote = new Remote(calls, Operation.FORMAT);
    cluster = proxy.cluster();
  }

  /**
   * Creates a secret that this client owns, or replaces the value of one that it created. The
   * readers are added.
   */
  public SecretInfo put(String name, byte[] value, List<UUID> readers) {
    return putIf(version -> true, name, value, readers, Set.of());
  }

  /**
   * As {@link #put} or {@link #putAsCoOwner}, but only if the secret has an expected version when
   * it is written.
   *
   * @param expected is given 0 for a secret without a value
   */
  public SecretInfo putIf(
      LongPredicate expected,
      String name,
      byte[] value,
      List<UUID> readers,
      Set<PutOption> chosen) {
    requireAllowedSize(name, value);
    boolean asCoOwner = chosen.contains(PutOption.CO_OWNER);
    SecretInfo before = asCoOwner ? describe(name) : describeOrNew(name);
    // Anybody can take a name first, make this client an owner too, and wait for the value.
    if (!asCoOwner && !before.owners().isEmpty() && !creator(name).equals(proxy.id())) {
      throw new SecretException(
          name,
          before.owners().contains(proxy.id()) ? Reason.CREATED_BY_ANOTHER : Reason.NOT_AN_OWNER);
    } else if (!isExpected(expected, before)) {
      throw new SecretException(name, Reason.OTHER_VERSION);
    }
    int threshold = Math.max(before.threshold(), leastThreshold());
    boolean isNewValue = chosen.contains(PutOption.NEW_VALUE);
    if (isNewValue && isPresentValue(before, value)) {
      throw new SecretException(name, Reason.SAME_VALUE);
    }
    try {
      return write(before, value, readers, threshold, isNewValue ? Purpose.NEW_VALUE : Purpose.PUT);
    } catch (SecretException e) {
      throw e.reason() == Reason.CHANGED && !isExpected(expected, describeOrNew(name))
          ? new SecretException(name, Reason.OTHER_VERSION)
          : e;
    }
  }

  private static boolean isExpected(LongPredicate expected, SecretInfo info) {
    return expected.test(info.isDeleted() ? 0 : info.version());
  }

  /** This read takes no idempotency key, because its repetition would get no shares. */
  private boolean isPresentValue(SecretInfo before, byte[] value) {
    if (before.isDeleted() || before.valueBytes() != value.length) {
      return false;
    }
    try {
      Opened present = new SecretClient(proxy, patience).open(before.name());
      return present.info.version() == before.version()
          && MessageDigest.isEqual(value, present.value);
    } catch (SecretException e) {
      // An owner must be able to replace a value that cannot be read.
      return false;
    }
  }

  private static Protection protection(ByteReader in) throws RefusedException {
    return Protection.read(SecretInfo.read(in), in);
  }

  private SecretInfo describeOrNew(String name) {
    try {
      return describe(name);
    } catch (SecretException e) {
      if (e.reason() != Reason.UNKNOWN) {
        throw e;
      }
      return new SecretInfo(name, 0, 0, 0, List.of(), List.of(), List.of());
    }
  }

  private int leastThreshold() {
    return Math.max(SecretInfo.LEAST_THRESHOLD, proxy.view().faults() + 1);
  }

  /** Once the group has answered, the proxy knows its version. */
  private boolean has(Operation operation) {
    return operation.isIn(proxy.view().serviceVersion());
  }

  /**
   * Replaces the value of a secret, whoever created it. All its owners and readers can read the new
   * value, so check them with {@link #describe} first. The readers are added.
   */
  public SecretInfo putAsCoOwner(String name, byte[] value, List<UUID> readers) {
    return putIf(version -> true, name, value, readers, Set.of(PutOption.CO_OWNER));
  }

  private static void requireAllowedSize(String name, byte[] value) {
    if (value.length > MAX_VALUE_BYTES) {
      throw new SecretException(name, Reason.TOO_LARGE);
    }
  }

  private UUID creator(String name) {
    return events(has(Operation.CREATION) ? Operation.CREATION : Operation.HISTORY, name)
        .get(0)
        .client();
  }

  private List<Event> events(Operation operation, String name) {
    return call(name, command(operation, name).i64(0), false, in -> page(in, Event::read));
  }

  /** Reads a value. The group records that first. */
  public byte[] get(String name) {
    return open(name).value;
  }

  /**
   * Writes the value again under a new key, for the present members. Only an owner can. The
   * threshold never falls.
   */
  public SecretInfo reshare(String name) {
    return reshare(name, OptionalInt.empty());
  }

  /** The same, so that this many shares give the value: at least 2, and more than f. */
  public SecretInfo reshare(String name, OptionalInt threshold) {
    if (!describe(name).owners().contains(proxy.id())) {
      throw new SecretException(name, Reason.NOT_AN_OWNER);
    }
    Opened opened = open(name);
    return write(
        opened.info,
        opened.value,
        List.of(),
        threshold.orElse(Math.max(opened.info.threshold(), leastThreshold())),
        Purpose.RESHARE);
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
    if (client.equals(proxy.id())) {
      SecretInfo now = describe(name);
      if (now.owners().contains(client)
          && !now.with(
                  now.owners().stream().filter(each -> !each.equals(client)).toList(), List.of())
              .hasOwnerOutside(proxy.view().revokedIdentities())) {
        throw new SecretException(name, Reason.LAST_OWNER);
      }
    }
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

  /** As {@link #list}, with how few members could read each value. */
  public List<Protection> protections() {
    quota().usage();
    if (!has(Operation.PROTECTIONS)) {
      return list().stream().map(Protection::unrecorded).toList();
    }
    return pages(
            "",
            (List<Protection> read) ->
                Remote.command(Operation.FORMAT, Operation.PROTECTIONS)
                    .text(read.isEmpty() ? "" : read.get(read.size() - 1).info().name()),
            SecretClient::protection)
        .stream()
        .filter(each -> !each.info().isDeleted())
        .toList();
  }

  /** The events of a secret, the oldest first. */
  public List<Event> history(String name) {
    describe(name);
    Operation operation = has(Operation.EVENTS) ? Operation.EVENTS : Operation.HISTORY;
    List<Event> all = pages(name, read -> command(operation, name).i64(read.size()), Event::read);
    if (has(Operation.REFUSALS)) {
      all.addAll(events(Operation.REFUSALS, name));
      all.sort(Comparator.comparing(Event::time));
    }
    return all;
  }

  /**
   * Who may create which names without an access policy; empty while the group runs version 1 of
   * the service.
   */
  public Optional<CreationRules> creationRules() {
    quota().usage();
    return has(Operation.RULES)
        ? Optional.of(
            call(
                "",
                Remote.command(Operation.FORMAT, Operation.RULES).text(""),
                false,
                CreationRules::read))
        : Optional.empty();
  }

  /** Returns false if the approval is not valid, or another decision came first. */
  public boolean decide(SecretDecision decision, byte[] approval) {
    return call(decision.name(), decision.command().bytes(approval), true, ByteReader::flag);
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
  private SecretInfo write(
      SecretInfo before, byte[] value, List<UUID> readers, int threshold, Purpose purpose) {
    boolean isReshare = purpose == Purpose.RESHARE;
    String name = before.name();
    // The ciphertexts are bound to the version, so the writer must know what the group will count.
    long floor = Generations.numberFloor(proxy.trust().domains(), Long.MAX_VALUE);
    long version = Math.max(before.version(), floor) + 1;
    View view = proxy.view();
    if (view.mode() != View.Mode.BYZANTINE) {
      throw new SecretException(name, Reason.UNSAFE_GROUP);
    } else if (threshold < leastThreshold()) {
      throw new SecretException(name, Reason.LOW_THRESHOLD);
    }
    SortedMap<Integer, byte[]> keys = keys(view);
    if (keys.size() <= 2 * view.faults()) {
      throw new SecretException(name, Reason.TOO_FEW_MEMBERS);
    } else if (keys.size() - view.faults() < threshold) {
      throw new SecretException(name, Reason.HIGH_THRESHOLD);
    }
    Envelope envelope =
        Sharing.seal(
            value, new Binding(cluster, name, version, proxy.id()), threshold, keys, random);
    // Version 1 would not notice a deletion during the wait for the keys.
    if (isReshare && !has(Operation.WRITE) && describe(name).isDeleted()) {
      throw new SecretException(name, Reason.CHANGED);
    }
    ByteWriter command =
        has(Operation.WRITE)
            ? command(Operation.WRITE, name)
                .flag(isReshare)
                .flag(threshold < before.threshold())
                .flag(purpose == Purpose.NEW_VALUE)
            : command(Operation.PUT, name);
    call(
        name,
        SecretInfo.writeClients(envelope.writeTo(command.i64(version)), readers),
        true,
        reply -> true);
    // The replicas had the shares before they could have refused them.
    if (threshold < leastThreshold()) {
      throw new SecretException(name, Reason.EXPOSED);
    }
    return new SecretInfo(
        name,
        version,
        value.length,
        threshold,
        envelope.holders(),
        before.owners().isEmpty() ? List.of(proxy.id()) : before.owners(),
        Stream.concat(before.readers().stream(), readers.stream()).toList());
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

  /** As {@link #get}, with the version of the value. */
  public Opened open(String name) {
    if (pendingResumption().isPresent()) {
      throw new SecretException(name, Reason.HELD);
    }
    Hpke oneTime = Hpke.generate(random);
    Map.Entry<SecretInfo, Records.Content> read = recordRead(name, oneTime);
    SecretInfo info = read.getKey();
    Envelope envelope = read.getValue().envelope();
    Binding binding = new Binding(cluster, name, info.version(), read.getValue().writer());
    Map<Integer, byte[]> shares =
        new ShareCollector(
                proxy,
                patience,
                this::stillReadable,
                // Under an idempotency key the repetition would record nothing.
                () -> new SecretClient(proxy, patience).recordRead(name, oneTime))
            .collect(info, envelope, binding, oneTime);
    return new Opened(
        info,
        Sharing.open(envelope, binding, shares)
            .orElseThrow(() -> new SecretException(name, Reason.WRITER_AT_FAULT)));
  }

  private Map.Entry<SecretInfo, Records.Content> recordRead(String name, Hpke oneTime) {
    return call(
        name,
        command(Operation.READ, name).bytes(oneTime.publicKey()),
        true,
        reply -> Map.entry(SecretInfo.read(reply), Records.Content.read(reply)));
  }

  /** Members give no share once the secret is replaced, or the reader is revoked. */
  private boolean stillReadable(SecretInfo read) {
    SecretInfo now = describe(read.name());
    return now.version() == read.version() && !now.isDeleted() && now.mayRead(proxy.id());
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
