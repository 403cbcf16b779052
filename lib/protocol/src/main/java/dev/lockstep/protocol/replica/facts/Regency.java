package dev.lockstep.protocol.replica.facts;

import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.rules.SelectionRule.Choice;
import dev.lockstep.protocol.rules.SelectionRule.Outcome;
import dev.lockstep.protocol.view.Limits;
import dev.lockstep.protocol.view.View;
import dev.lockstep.protocol.view.ViewHistory;
import java.util.List;
import java.util.TreeMap;

/**
 * Under whom the group works: the regency that is installed here, the one that this replica asks
 * for, and what the SYNC of the installed one fixed.
 *
 * <pre>
 *                  ask(r+1)                 enough STOPs: install(r)
 *   SYNCED in g ------------> asking r+1 ------------------------------> INSTALLED r
 *       ^                                                                    |
 *       +--------------------------- SYNC(r): sync(selection) --------------+
 * </pre>
 *
 * A replica that is not synced may ask for the next regency too. Regency 0 is synced from the
 * start.
 */
public final class Regency {
  /**
   * Instances of a view that are voted on before it is certified. No checkpoint is taken until
   * then, so this bounds the log.
   */
  private static final int UNCERTIFIED_INSTANCES = 1024;

  private final int self;
  private final ViewHistory views;

  /** Invariant: no lower one is voted in; never descends; {@code installed <= asked}. */
  private long installed;

  /** The highest regency that this replica asked for; never descends. */
  private long asked;

  /** The highest regency whose promise is durable: a restart would know of it. */
  private long promised;

  private boolean synced = true;

  /** The highest regency whose SYNC was accepted in this life; 0 needs none. */
  private long lastSynced;

  /** Of the last SYNC that was accepted; of the installed regency while {@link #synced}. */
  private Outcome selection = new Outcome(0, 0, new TreeMap<>());

  public Regency(int self, ViewHistory views) {
    this.self = self;
    this.views = views;
  }

  /** The regency in which this replica votes, once {@linkplain #isSynced synced}. */
  public long installed() {
    return installed;
  }

  /** The highest regency that this replica asked for. */
  public long asked() {
    return asked;
  }

  /** Whether this replica has asked for a regency that is not installed. */
  public boolean isAsking() {
    return asked > installed;
  }

  /** Whether the promise of the installed regency is durable. */
  public boolean isPromised() {
    return promised >= installed;
  }

  /** Whether the SYNC of the installed regency was accepted. */
  public boolean isSynced() {
    return synced;
  }

  /** The highest regency whose SYNC was accepted in this life, or 0. */
  public long lastSynced() {
    return lastSynced;
  }

  /** What the last accepted SYNC says of the instances that were open. */
  public Outcome selection() {
    return selection;
  }

  /** Id of this replica. */
  public int self() {
    return self;
  }

  /** Id of the leader of the installed regency, under the view in force. */
  public int leader() {
    return leaderOf(installed);
  }

  /** Whether this replica leads the installed regency, under the view in force. */
  public boolean isLeader() {
    return leader() == self;
  }

  /** Id of the leader of any regency under the view in force (RULES 3). */
  public int leaderOf(long regency) {
    return views.acting().leader(regency);
  }

  /** Whether this replica proposes for the instance in the installed regency. */
  public boolean leads(long instance) {
    return leaderAt(instance, installed) == self;
  }

  /** Id of the leader of a regency who proposes for the instance. */
  public int leaderAt(long instance, long regency) {
    return views.at(instance).leader(regency);
  }

  /** Whether the replica proposes for the instance; perhaps, if its view is not known yet. */
  public boolean mayPropose(int replica, long instance, long regency) {
    return !views.isKnown(instance) || leaderAt(instance, regency) == replica;
  }

  /**
   * Ids of those who may start the regency. While another view is pending they are two: which one
   * it is follows from how far the group has come (RULES 33).
   */
  public List<Integer> startersOf(long regency) {
    int acting = leaderOf(regency);
    View pending = views.pendingOrNull();
    return pending == null || pending.leader(regency) == acting
        ? List.of(acting)
        : List.of(acting, pending.leader(regency));
  }

  /**
   * Whether this replica leads the installed regency in any view that still has instances to be
   * delivered here.
   */
  public boolean leadsInAnyOpenView() {
    for (int id = views.at(views.lastInstance() + 1).id(); id <= views.newest().id(); id++) {
      if (views.byIdOrNull(id).leader(installed) == self) {
        return true;
      }
    }
    return false;
  }

  /** The view that orders the instance. */
  public View viewAt(long instance) {
    return views.at(instance);
  }

  /** Whether the instance lies too far within a view that is not certified (RULES 35). */
  public boolean outrunsCertificate(long instance) {
    View view = views.at(instance);
    return !views.isCertified(view.id())
        && instance - view.firstInstance() >= UNCERTIFIED_INSTANCES;
  }

  /** What is valid under the newest view. */
  public Limits limits() {
    return views.newest().limits();
  }

  /** The view in force. */
  public View view() {
    return views.acting();
  }

  /** Whether this replica is a member of the view in force or of the pending one. */
  public boolean isMember() {
    return views.installing().contains(self);
  }

  /**
   * Whether the SYNC of the installed regency says anything about the instances of the view. It
   * does if it settles one of them; but it may come from members who did not know yet of a view
   * that had decided something in a lower regency (trace F28).
   */
  public boolean speaksFor(View view) {
    return installed == 0 || view.firstInstance() <= selection.prefix() + view.window();
  }

  /** Whether SYNC fixed what becomes of the instance: no fresh proposal is possible there. */
  public boolean isFixed(long instance) {
    return synced && instance <= selection.horizon();
  }

  /** The digest that SYNC fixed for the instance, or null. */
  public Digest fixedOrNull(long instance) {
    return synced ? lastFixedOrNull(instance) : null;
  }

  /** The same, also of the last SYNC when that of a newer regency has not come yet. */
  public Digest lastFixedOrNull(long instance) {
    Choice choice = selection.choices().get(instance);
    return choice == null ? null : choice.digest();
  }

  /** Takes up where storage says that this replica had promised to be. */
  public void restore(long promise) {
    installed = promise;
    asked = promise;
    promised = promise;
    synced = promise == 0;
  }

  /** This replica asks for a higher regency than before. */
  public void ask(long regency) {
    if (regency <= asked) {
      throw new IllegalArgumentException("asks for " + regency + " after " + asked);
    }
    asked = regency;
  }

  /** A higher regency than before is installed; its SYNC is to come. */
  public void install(long regency) {
    if (regency <= installed) {
      throw new IllegalArgumentException("installs " + regency + " after " + installed);
    }
    installed = regency;
    asked = Math.max(asked, regency);
    synced = false;
  }

  /** The promise of the regency has become durable. */
  public void onPromised(long regency) {
    promised = Math.max(promised, regency);
  }

  /** The SYNC of the installed regency is accepted. */
  public void sync(Outcome outcome) {
    if (synced) {
      throw new IllegalStateException("regency " + installed + " is synced already");
    }
    selection = outcome;
    synced = true;
    lastSynced = installed;
  }
}
