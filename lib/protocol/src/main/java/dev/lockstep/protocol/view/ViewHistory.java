package dev.lockstep.protocol.view;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.bytes.CodecLimits;
import dev.lockstep.protocol.bytes.DecodeException;
import dev.lockstep.protocol.bytes.Decoder;
import dev.lockstep.protocol.bytes.Encoder;
import dev.lockstep.protocol.bytes.ReplicatedPart;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.IntFunction;

/**
 * Which view orders which instance (RULES 32 to 35): a function of what was delivered up to W
 * instances before. All parts ask here, with the instance that they speak of; nobody keeps a view
 * or its quorums of his own.
 *
 * <pre>
 *   views   0 -------- 1 ------------- 2 ----------- 3          decided in what was delivered here,
 *                                                               or certified by others ahead of it
 *   instance          first of 1      first of 2     first of 3
 *                           ^ delivered        ^ horizon: nothing above can be judged yet
 * </pre>
 *
 * <p>What was decided here is the same at all replicas after the same instance, and part of their
 * checkpoints. Certificates prove themselves and differ.
 */
public final class ViewHistory implements InstanceQuorums, ReplicatedPart {
  private static final int VERSION = 1;

  /** Most views that a group can have: more are neither decided nor read. */
  public static final int MOST = 1 << 16;

  /** What the shortest view takes. */
  private static final int VIEW_LEAST = 64;

  private static final class Known {
    final View view;
    final QuorumSystem quorums;
    final Set<Bytes> revoked;

    /** By which the view before says that this one is in force; null as long as it does not. */
    List<Signed> signatures;

    Known(View view, QuorumRule rule) {
      this.view = view;
      quorums = new QuorumSystem(view, rule);
      revoked = Set.copyOf(view.revokedIdentities());
    }
  }

  private final int self;
  private final QuorumRule rule;

  /** The view with an id if a restore installed it, otherwise null. */
  private final IntFunction<View> restored;

  /** Without gaps. The first one is trusted, and never goes. */
  private final List<Known> views = new ArrayList<>();

  /** So many views were decided in what was delivered here; those after them are certified. */
  private int decided = 1;

  /** Last delivered instance; ascends but for a start or a state transfer. */
  private long delivered;

  private List<Integer> peers = List.of();
  private boolean hasLeavers;
  private final List<PeerTable<?>> tables = new ArrayList<>();

  /**
   * @param self id of this replica, which need not be a member
   * @param first a view that this replica trusts without proof
   */
  public ViewHistory(int self, View first, QuorumRule rule) {
    this(self, first, rule, id -> null);
  }

  /**
   * For a group that may have been restored into other members.
   *
   * @param restored see {@link Domains#restoredView}
   */
  public ViewHistory(int self, View first, QuorumRule rule, IntFunction<View> restored) {
    this.restored = restored;
    this.self = self;
    this.rule = rule;
    views.add(new Known(first, rule));
    updatePeers();
  }

  private ViewHistory(ViewHistory known) {
    self = known.self;
    rule = known.rule;
    restored = known.restored;
    views.addAll(known.views);
    decided = known.decided;
  }

  // -------- which view

  /** The view that orders the instance. Final up to {@link #horizon}. */
  public View at(long instance) {
    return views.get(positionAt(instance)).view;
  }

  /** The quorums of {@link #at}. */
  @Override
  public QuorumSystem quorums(long instance) {
    return views.get(positionAt(instance)).quorums;
  }

  /** Identities of those who may have nothing ordered at the instance. */
  public Set<Bytes> revoked(long instance) {
    return views.get(positionAt(instance)).revoked;
  }

  private int positionAt(long instance) {
    int position = views.size() - 1;
    while (position > 0 && views.get(position).view.firstInstance() > instance) {
      position--;
    }
    return position;
  }

  /** The highest instance whose view is known: W after the last delivered one, or more. */
  public long horizon() {
    return Math.max(delivered + newest().window(), newest().firstInstance() - 1);
  }

  /**
   * Whether {@link #at} says for certain which view orders the instance; always where nobody may
   * change it.
   */
  public boolean isKnown(long instance) {
    return !isChangeable() || instance <= horizon();
  }

  /** Whether there is anybody who may change the group. */
  public boolean isChangeable() {
    return newest().managers().needed() > 0 || views.size() > 1;
  }

  /** The newest view that is known, perhaps not in force. */
  public View newest() {
    return views.get(views.size() - 1).view;
  }

  /** The newest view that was decided in what was delivered here. */
  public View newestDecided() {
    return views.get(decided - 1).view;
  }

  /**
   * The newest view that is in force: it orders the next instance here, or is certified, so that
   * others are that far.
   */
  public View acting() {
    return views.get(actingPosition()).view;
  }

  private int actingPosition() {
    return Math.max(positionAt(delivered + 1), certifiedPosition());
  }

  private int certifiedPosition() {
    int position = views.size() - 1;
    while (position > 0 && views.get(position).signatures == null) {
      position--;
    }
    return position;
  }

  /** The view that is decided and not in force, or null. */
  public View pendingOrNull() {
    return actingPosition() == views.size() - 1 ? null : newest();
  }

  /** A view by the number that a reply names, or null. */
  public View byIdOrNull(int id) {
    int position = id - views.get(0).view.id();
    return position < 0 || position >= views.size() ? null : views.get(position).view;
  }

  /** Thresholds of STOP and STOPDATA: of the view in force, of two while another one is pending. */
  public Quorums installing() {
    QuorumSystem acting = views.get(actingPosition()).quorums;
    return pendingOrNull() == null
        ? acting
        : new JointQuorums(acting, views.get(views.size() - 1).quorums);
  }

  /** Those of the view in force, whatever is pending. */
  public QuorumSystem inForce() {
    return views.get(actingPosition()).quorums;
  }

  /** Those of the newest certified view: no state that is not proved has a say in them. */
  public QuorumSystem ofCertified() {
    return views.get(certifiedPosition()).quorums;
  }

  /** Whether the replica is or was a member or learner of a view that was decided here. */
  public boolean hasHad(int replica) {
    return views.subList(0, decided).stream()
        .anyMatch(each -> each.view.anyOrNull(replica) != null);
  }

  // -------- peers

  /**
   * Ids of all whom messages come from and go to, ascending, this replica's own among them: members
   * and learners of the view in force, of the one before, whose members are still of use to others,
   * and of those to come.
   */
  public List<Integer> peers() {
    return peers;
  }

  /** Whether a peer is missing from the newest view. */
  public boolean hasLeavers() {
    return hasLeavers;
  }

  /** The last instance that the peer may know of: that of the last view which has it (RULES 34). */
  public long lastInstanceOf(int peer) {
    long last = Long.MAX_VALUE;
    for (int i = views.size() - 1; i >= 0 && views.get(i).view.anyOrNull(peer) == null; i--) {
      last = views.get(i).view.firstInstance() - 1;
    }
    return last;
  }

  /** Whether the peer is neither in the view in force nor in a later one. */
  public boolean isRemoved(int peer) {
    return hasLeavers && lastInstanceOf(peer) < acting().firstInstance();
  }

  /** State for each peer, which comes and goes with it. */
  public <T> PeerTable<T> perPeer(IntFunction<? extends T> make) {
    PeerTable<T> table = new PeerTable<>(peers, make);
    tables.add(table);
    return table;
  }

  private void updatePeers() {
    TreeSet<Integer> ids = new TreeSet<>();
    ids.add(self);
    for (int i = Math.max(0, positionAt(delivered + 1) - 1); i < views.size(); i++) {
      views.get(i).view.members().forEach(member -> ids.add(member.replica()));
      views.get(i).view.learners().forEach(learner -> ids.add(learner.replica()));
    }
    List<Integer> now = List.copyOf(ids);
    hasLeavers = now.stream().anyMatch(id -> id != self && newest().anyOrNull(id) == null);
    if (!now.equals(peers)) {
      peers = now;
      tables.forEach(table -> table.retain(now));
    }
  }

  // -------- what changes it

  /** Everything up to here is delivered, in order or by taking up the state of others. */
  public void onDelivered(long last) {
    delivered = last;
    // No operation orders the view of a restore. It counts as decided W instances before it begins.
    View next = restored.apply(newestDecided().id() + 1);
    if (next != null && next.firstInstance() <= last + next.window()) {
      decide(next);
    }
    if (views.size() > 1) {
      updatePeers();
    }
  }

  /**
   * An ordered operation changed the view. Returns false if others have certified another one with
   * its number: then more than f replicas are faulty.
   */
  public boolean decide(View ordered) {
    // A view that was pending at the backup gives way to the view of the restore.
    View next = Objects.requireNonNullElse(restored.apply(ordered.id()), ordered);
    if (decided < views.size()) {
      return views.get(decided++).view.equals(next);
    }
    views.add(new Known(next, rule));
    decided++;
    updatePeers();
    return true;
  }

  /** Forgets the views that are not certified: they came of a state that is wrong. */
  public void dropUncertified() {
    views.subList(certifiedPosition() + 1, views.size()).clear();
    decided = Math.min(decided, views.size());
    updatePeers();
  }

  /** The view before says that this one is in force. It must be the next one, or a known one. */
  public void certify(CertifiedView certified) {
    int position = certified.view().id() - views.get(0).view.id();
    if (position == views.size()) {
      views.add(new Known(certified.view(), rule));
    }
    Known known = views.get(position);
    if (!known.view.equals(certified.view())) {
      throw new IllegalArgumentException("another view " + known.view.id() + " is known");
    }
    known.signatures = certified.signatures();
    updatePeers();
  }

  /** Whether the view before says that this one is in force; the first one needs nobody to. */
  public boolean isCertified(int id) {
    return id <= certified().id();
  }

  /** The newest view that others can be shown to be in force. */
  public View certified() {
    return views.get(certifiedPosition()).view;
  }

  /** The certified views above the given one, at most so many, ascending. */
  public List<CertifiedView> chain(int above, int most) {
    List<CertifiedView> chain = new ArrayList<>();
    int last = certifiedPosition();
    int first = Math.max(1, above + 1 - views.get(0).view.id());
    for (int i = first; i <= last && chain.size() < most; i++) {
      chain.add(new CertifiedView(views.get(i).view, views.get(i).signatures));
    }
    return chain;
  }

  // -------- checkpoints

  /**
   * Whether a checkpoint of the instance holds the decided views. Until a group has managers only
   * restores make views, and the configuration names those.
   *
   * @param restored see {@link Domains#restoredView}
   */
  public static boolean isStoredAt(long instance, View first, IntFunction<View> restored) {
    View view = first;
    while (view != null && view.managers().needed() == 0) {
      view = restored.apply(view.id() + 1);
    }
    return view == first || (view != null && view.firstInstance() <= instance);
  }

  /** Whether a checkpoint of the instance holds this history. */
  public boolean isStoredAt(long instance) {
    return isStoredAt(instance, views.get(0).view, restored);
  }

  /** Goes on from a checkpoint that does not hold this history. */
  public void restoreUnstored(long instance) {
    dropUncertified();
    decided = 1;
    for (int before = 0; before < decided; ) {
      before = decided;
      onDelivered(instance);
    }
  }

  /** The views that were decided, the first one included. */
  @Override
  public Bytes snapshot() {
    Encoder out = new Encoder(1024).u8(VERSION).i64(delivered).i32(decided);
    views.subList(0, decided).forEach(each -> each.view.encodeTo(out));
    return new Bytes(out.toByteArray());
  }

  @Override
  public void restore(Bytes snapshot) throws DecodeException {
    Decoder in = new Decoder(snapshot.array(), CodecLimits.DEFAULTS);
    if (in.u8() != VERSION) {
      throw in.refuse("unknown version of a history of views");
    }
    long instance = in.i64();
    List<View> found = in.list(MOST, VIEW_LEAST, "views", View::decode);
    in.end();
    refuseUnfit(found, instance, in);
    views.subList(certifiedPosition() + 1, views.size()).clear();
    for (int i = views.size(); i < found.size(); i++) {
      views.add(new Known(found.get(i), rule));
    }
    decided = found.size();
    delivered = instance;
    updatePeers();
  }

  /**
   * What is certified must be there, and what follows must be a chain. Whether a state of others
   * may have views that are not certified is for {@code TransferRule} to say.
   */
  private void refuseUnfit(List<View> found, long instance, Decoder in) throws DecodeException {
    if (found.isEmpty() || instance < 0) {
      throw in.refuse(found.size() + " views at instance " + instance);
    }
    for (int i = 0; i < found.size(); i++) {
      View view = found.get(i);
      boolean fits =
          i <= certifiedPosition()
              ? view.equals(views.get(i).view)
              : view.id() == found.get(i - 1).id() + 1
                  && view.firstInstance() > found.get(i - 1).firstInstance()
                  && view.firstInstance() <= instance + view.window();
      if (!fits) {
        throw in.refuse("view " + view.id() + " from instance " + view.firstInstance());
      }
    }
    int next = found.size();
    if (next <= certifiedPosition()
        && views.get(next).view.firstInstance() <= instance + newest().window()) {
      throw in.refuse("view " + views.get(next).view.id() + " is missing");
    }
  }

  @Override
  public ViewHistory blank() {
    return new ViewHistory(this);
  }

  @Override
  public long lastInstance() {
    return delivered;
  }
}
