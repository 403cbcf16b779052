package dev.lockstep.apps.ledger;

import dev.lockstep.api.Enrolment;
import dev.lockstep.api.Executable;
import dev.lockstep.api.MessageContext;
import dev.lockstep.api.Permissions;
import dev.lockstep.api.VersionedService;
import dev.lockstep.config.AccessPolicy;
import dev.lockstep.config.Generations;
import dev.lockstep.config.Trust;
import dev.lockstep.crypto.VerificationException;
import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.protocol.view.View;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.LongConsumer;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Executes all commands of a mirror again, and compares the results with the ledger. */
@NullMarked
public final class Audit {
  private final InnerService service;
  private final VersionedService versioned;
  private final Trust views;
  private final ObjLongConsumer<View> guard;
  private final List<Entry> group = new ArrayList<>();
  private final List<byte[]> commands = new ArrayList<>();

  /** The callers that entries after the group's calls have named, by their positions. */
  private final Map<Integer, Enrolment> callers = new HashMap<>();

  private @Nullable View ordering;
  private @Nullable AccessPolicy policy;

  /** The index of the group's first entry. */
  private long done;

  private int version;

  private Audit(Executable service, Trust views, ObjLongConsumer<View> guard, int firstVersion) {
    this.service = new InnerService(service);
    this.views = views;
    this.guard = guard;
    versioned = VersionedService.of(service);
    version = Math.max(firstVersion, views.viewAt(1).serviceVersion());
  }

  /**
   * Audits a mirror that has its commands.
   *
   * @param service in its first state, without a ledger around it
   * @param progress is told how many entries are checked
   * @return the head up to which every result was reproduced
   * @throws VerificationException for a wrong checkpoint, and at the first result that differs
   * @throws java.io.UncheckedIOException for a missing or damaged file
   */
  public static TreeHead run(Path mirror, Trust trust, Executable service, LongConsumer progress)
      throws IOException {
    return run(mirror, trust, service, (view, instance) -> {}, progress);
  }

  /** The same for a service with managers' commands; {@code guard} is told each instance's view. */
  public static TreeHead run(
      Path mirror,
      Trust trust,
      Executable service,
      ObjLongConsumer<View> guard,
      LongConsumer progress)
      throws IOException {
    return run(mirror, trust, service, 1, guard, progress);
  }

  /**
   * The same with the service's version at the group's founding, which a trust file of an earlier
   * release lacks.
   */
  public static TreeHead run(
      Path mirror,
      Trust trust,
      Executable service,
      int firstVersion,
      ObjLongConsumer<View> guard,
      LongConsumer progress)
      throws IOException {
    Trust views;
    try (MirrorFolder folder = new MirrorFolder(mirror, false)) {
      views = folder.withViews(trust);
    }
    Audit audit = new Audit(service, views, guard, firstVersion);
    TreeHead head = MirrorReader.read(mirror, trust, audit::add, progress);
    audit.executeGroup();
    return head;
  }

  private void add(Entry entry, byte[] command) {
    if (entry.kind() == Entry.Kind.ENROLMENT) {
      callers.put(entry.context().position(), Enrolments.decode(command));
      return;
    }
    if (!callers.isEmpty()) {
      executeGroup();
    }
    if (entry.kind() == Entry.Kind.APPEND) {
      executeGroup();
      done++;
      return;
    }
    if (entry.isDeadline()) {
      executeGroup();
      enter(entry.context().instance());
      if (!service.isDue(entry.context())) {
        throw new VerificationException(
            "entry %d of %s is a deadline that the service does not have"
                .formatted(done, entry.time()));
      }
      service.passDeadline(contextOf(entry));
      done++;
      return;
    }
    if (!group.isEmpty()
        && !InnerService.areAdjacent(group.get(group.size() - 1).context(), entry.context())) {
      executeGroup();
    }
    if (group.isEmpty()) {
      enter(entry.context().instance());
    }
    group.add(entry);
    commands.add(command);
  }

  private void enter(long instance) {
    View view = views.viewAt(instance);
    guard.accept(view, instance);
    if (!view.equals(ordering)) {
      ordering = view;
      policy = AccessPolicy.of(view).orElse(null);
    }
    int needed =
        version < versioned.oldestVersion() ? version : Math.max(version, view.serviceVersion());
    if (needed < versioned.oldestVersion() || needed > versioned.version()) {
      throw new VerificationException(
          "entry %d needs version %d of the service, which this code lacks"
              .formatted(done, needed));
    }
    while (version < needed) {
      try {
        version++;
        versioned.onUpgrade(version, floorAt(switchTo(version, view)));
      } catch (RuntimeException e) {
        throw new VerificationException(
            "the service's onUpgrade(%d) fails before entry %d with %s"
                .formatted(version, done, e));
      }
    }
  }

  /** The instance at which the group migrated to a version that this view has. */
  private long switchTo(int target, View view) {
    long first = view.firstInstance();
    return first > 1 && views.viewAt(first - 1).serviceVersion() >= target
        ? switchTo(target, views.viewAt(first - 1))
        : first;
  }

  private long floorAt(long instance) {
    return Generations.numberFloor(views.domains(), instance);
  }

  /** An entry does not hold the versions, because the certified views say them. */
  private MessageContext contextOf(Entry entry) {
    MessageContext at = entry.context();
    return new MessageContext(
        at.batch()
            .withServiceVersion(version)
            .withRulesVersion(views.viewAt(at.instance()).rulesVersion())
            .withNumberFloor(floorAt(at.instance())),
        at.client(),
        at.session(),
        at.sequence(),
        at.position(),
        entry.isDeadline() ? null : permissionsOf(at));
  }

  /** A call whose caller is not recorded did not ask for it. */
  private @Nullable Permissions permissionsOf(MessageContext call) {
    UUID client = call.client();
    return policy == null
        ? null
        : policy.grants(
            new ClientId(client.getMostSignificantBits(), client.getLeastSignificantBits()),
            callers.getOrDefault(call.position(), Enrolment.NONE));
  }

  private void executeGroup() {
    List<MessageContext> contexts = group.stream().map(this::contextOf).toList();
    byte[][] hashes = new byte[group.size()][];
    service.execute(
        commands,
        contexts,
        context -> (client, push) -> {},
        (result, i) -> hashes[i] = Merkle.sha256(result));
    for (int i = 0; i < group.size(); i++, done++) {
      if (!Arrays.equals(hashes[i], group.get(i).resultHash().array())) {
        throw new VerificationException(
            ("entry %d of %s has another result than the service gives now: this is another service"
                    + " or version, it is not deterministic, or the group lied")
                .formatted(done, group.get(i).time()));
      }
    }
    done += callers.size();
    callers.clear();
    group.clear();
    commands.clear();
  }
}
