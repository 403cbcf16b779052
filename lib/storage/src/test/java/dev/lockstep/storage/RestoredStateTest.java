package dev.lockstep.storage;

import static dev.lockstep.storage.LogFixture.CLUSTER;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.crypto.Verifier;
import dev.lockstep.protocol.ledger.ProvenViews;
import dev.lockstep.protocol.message.Batch;
import dev.lockstep.protocol.message.Certificate;
import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.protocol.message.Request;
import dev.lockstep.protocol.record.Record;
import dev.lockstep.protocol.replica.HeaderChain;
import dev.lockstep.protocol.view.Domains;
import dev.lockstep.protocol.view.Limits;
import dev.lockstep.protocol.view.View;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a restore takes from survivors whose last decision is instance 5, and what may start. */
class RestoredStateTest {
  private static final int W = 3;
  private static final long LAST = 5;
  private static final Domains RESTORED = Domains.only(CLUSTER).restoredAfter(LAST, Digest.ZERO);
  private static final Verifier ACCEPTS_ALL =
      new Verifier() {
        @Override
        public boolean replica(int replica, byte[] statement, Bytes signature) {
          return true;
        }

        @Override
        public boolean client(ClientId client, byte[] statement, Bytes signature) {
          return true;
        }

        @Override
        public boolean key(Bytes publicKey, byte[] statement, Bytes signature) {
          return true;
        }
      };

  @TempDir private Path folder;
  private final HeaderChain chain = new HeaderChain();
  private final List<Record> decisions = new ArrayList<>();
  private View view = view(View.Mode.BYZANTINE);
  private Predicate<Path> trusted = any -> true;
  private int folders;

  private static View view(View.Mode mode) {
    return View.genesis(
        mode, W, List.of(1, 1, 1, 1), 1, Limits.defaults(View.RequestAuthentication.VOUCHED));
  }

  @BeforeEach
  void decide() {
    List<Certificate.Vote> votes =
        List.of(0, 1, 2).stream().map(id -> new Certificate.Vote(id, Bytes.EMPTY)).toList();
    for (long instance = 1; instance <= LAST; instance++) {
      Record.Wrote wrote = wrote(instance, 0, 1);
      Certificate certificate = new Certificate(instance, 0, wrote.batch().digest(), votes);
      Record.Decided decided = new Record.Decided(wrote.batch(), certificate, wrote.bodies());
      chain.append(decided);
      decisions.addAll(List.of(wrote, decided));
    }
  }

  private Record.Wrote wrote(long instance, long regency, int value) {
    List<Request> bodies = LogFixture.bodies(instance, 1, value);
    Batch.Header header = new Batch.Header(0, instance, 7, CLUSTER, 2, chain.header(instance - W));
    return new Record.Wrote(
        instance, regency, new Batch(header, List.of(bodies.get(0).reference())), bodies);
  }

  private static Record.Locked lock(Record.Wrote wrote, long regency) {
    return new Record.Locked(wrote.instance(), regency, wrote.batch().digest());
  }

  private ProvenViews views(Domains domains) {
    return new ProvenViews(view, domains, ACCEPTS_ALL, any -> {});
  }

  private Path log(List<Record> records) throws IOException {
    Path data = folder.resolve("data-" + folders++);
    ReplicaLog.create(data, CLUSTER, 2);
    try (ReplicaLog log = ReplicaLog.open(data, LogFixture.MEMORY, new TestListener())) {
      log.start();
      for (int i = 0; i < records.size(); i++) {
        log.append(i + 1, records.get(i));
      }
      log.flush();
    }
    return data;
  }

  private Path survivor(Record... votes) throws IOException {
    return survivor(folders, votes);
  }

  private Path survivor(int claimedId, Record... votes) throws IOException {
    List<Record> records = new ArrayList<>(decisions);
    records.addAll(List.of(votes));
    Path copy = folder.resolve("copy-" + folders++);
    new StateCopy(log(records), CLUSTER, views(Domains.only(CLUSTER)))
        .keepingVotes()
        .to(copy, claimedId);
    return copy;
  }

  private CarriedValues choose(Path state, Path... others) throws IOException {
    return CarriedValues.choose(
        state,
        LAST,
        List.of(others),
        views(Domains.only(CLUSTER)),
        new CarriedValues.Witnesses() {
          @Override
          public boolean isTrusted(Path copy) {
            return trusted.test(copy);
          }

          @Override
          public boolean isSigned(Request request, long instance) {
            return false;
          }
        });
  }

  @Test
  void theHighestRegencyWinsAndALockWithinIt() throws IOException {
    Record.Wrote old = wrote(6, 2, 10);
    Record.Wrote decided = wrote(6, 3, 11);
    Path behind = survivor(old, lock(old, 2));
    Path deceived = survivor(wrote(6, 3, 12));
    Path withBody = survivor(decided);
    Path withLock = survivor(lock(decided, 3));

    assertThat(choose(behind, deceived, deceived, withBody, withLock).values())
        .containsExactly(new CarriedValues.Value(decided.batch(), decided.bodies()));
    assertThat(choose(withBody, behind).values().get(0).batch()).isEqualTo(decided.batch());
  }

  @Test
  void aVoteAfterAGapInASurvivorsLogCounts() throws IOException {
    Path furthest = survivor();
    Record.Wrote late = wrote(8, 2, 10);
    decisions.subList(2, decisions.size()).clear();

    assertThat(choose(furthest, survivor(late)).values())
        .map(CarriedValues.Value::batch)
        .contains(late.batch());
  }

  @Test
  void aLaterVoteWithoutTheRequestsDoesNotHideThem() throws IOException {
    Record.Wrote full = wrote(6, 2, 10);
    Path state = survivor(full, new Record.Wrote(6, 3, full.batch(), List.of()));

    assertThat(choose(state).values())
        .map(CarriedValues.Value::bodies)
        .containsExactly(full.bodies());
  }

  @Test
  void oneSurvivorProvesAValueOnlyInCrashMode() throws IOException {
    Path state = survivor(wrote(6, 2, 10));
    trusted = any -> false;
    assertThat(choose(state).values()).isEmpty();
    assertThat(choose(state).obstacle()).matches(each -> each.instance() == 6 && each.isWhole());
    assertThat(choose(state, survivor(wrote(6, 2, 10))).values()).hasSize(1);
    view = view(View.Mode.CRASH);
    assertThat(choose(state).obstacle()).isNull();
    assertThat(choose(state).votesOf(1, views(RESTORED))).hasOnlyElementsOfType(Record.Wrote.class);
  }

  @Test
  void aBackupGainsNothingByTheIdThatItClaims() throws IOException {
    Path correct = survivor(1);
    Path liar = survivor(1, wrote(6, 2, 10));
    trusted = correct::equals;

    assertThat(choose(correct, liar).values()).isEmpty();
    assertThat(choose(correct, liar, liar).values()).isEmpty();
  }

  /** F109. */
  @Test
  void aLiarCannotRaiseAnOldValueAboveTheDecidedOne() throws IOException {
    trusted = any -> false;
    Record.Wrote old = wrote(6, 2, 10);
    Path decided = survivor(wrote(6, 3, 11));

    assertThat(choose(decided, survivor(old), survivor(old, lock(old, 9))).values()).isEmpty();
  }

  @Test
  void aHoleIsFilledAndAValueWithoutItsRequestsEndsThem() throws IOException {
    Record.Wrote last = wrote(7, 2, 10);
    Record.Wrote bare = new Record.Wrote(8, 2, wrote(8, 2, 10).batch(), List.of());
    CarriedValues carried = choose(survivor(last, bare));

    assertThat(carried.values())
        .map(CarriedValues.Value::batch)
        .containsExactly(Batch.noop(0, 6, chain.header(3)), last.batch());
    assertThat(carried.obstacle()).matches(each -> each.instance() == 8 && !each.isWhole());
    assertThat(carried.until(7).obstacle()).isNull();
    assertThat(choose(survivor(lock(wrote(6, 2, 10), 2), last)).values()).isEmpty();
    assertThat(choose(survivor(LogFixture.wrote(6, 10), last)).values()).isEmpty();
    assertThat(choose(survivor())).isEqualTo(CarriedValues.NONE);
  }

  @Test
  void onlyMembersStartWithTheVotesAndInTheFirstRegency() throws IOException {
    Record.Wrote open = wrote(6, 2, 10);
    CarriedValues carried = choose(survivor(open));

    List<Record> votes = carried.votesOf(1, views(RESTORED));

    Record.Wrote first = (Record.Wrote) votes.get(0);
    assertThat(votes).containsExactly(first, lock(first, 0));
    assertThat(first.regency() + first.batch().header().proposedInRegency()).isZero();
    assertThat(first.bodies()).isEqualTo(open.bodies());
    assertThat(carried.votesOf(9, views(RESTORED))).isEmpty();
  }

  @Test
  void damagedVotesAreNotTakenForNone() throws IOException {
    Path state = survivor(wrote(6, 2, 10));
    Files.writeString(state.resolve(UndecidedVotes.FILE), "damaged");
    assertThatThrownBy(() -> choose(state)).hasMessageContaining("is damaged");
  }

  private void start(Path data, int replica) throws IOException {
    RestoredLog.requireWhole(data, replica, CLUSTER, views(RESTORED));
  }

  @Test
  void aMemberWithLessThanTheRestoredStateMustNotClaimIntactVotes() throws IOException {
    Path cut = log(decisions.subList(0, 9));
    Path fresh = folder.resolve("fresh");
    ReplicaLog.create(fresh, Digest.ZERO, 2);

    assertThatThrownBy(() -> start(cut, 2)).hasMessageContaining("restored after instance 5");
    assertThatThrownBy(() -> start(fresh, 2)).hasMessageContaining("restored after instance 5");
    assertThatCode(() -> start(log(decisions), 2)).doesNotThrowAnyException();
    assertThatCode(() -> start(fresh, 9)).as("a later joiner").doesNotThrowAnyException();
    assertThatCode(() -> start(folder.resolve("lost"), 2)).doesNotThrowAnyException();
    assertThatCode(() -> start(log(List.of(new Record.Muted(1, 9))), 2))
        .as("it lost its disk, and catches up")
        .doesNotThrowAnyException();
  }

  @Test
  void vouchersCountOnlyWhileTheirSignersAreMembers() throws IOException {
    new Vouchers(3, new TreeMap<>(Map.of(0, Bytes.EMPTY, 1, Bytes.EMPTY))).write(folder);
    Vouchers.dropIfOutdated(folder, view);
    assertThat(Vouchers.read(folder)).isPresent();

    new Vouchers(3, new TreeMap<>(Map.of(0, Bytes.EMPTY, 9, Bytes.EMPTY))).write(folder);
    Vouchers.dropIfOutdated(folder, view);
    assertThat(Vouchers.read(folder)).isEmpty();
  }

  @Test
  void onlyAReplicaWithAQuorumShowsThatABackupIsRecent() {
    Recency.Report cutOff = new Recency.Report(5, 0, false);
    assertThat(Recency.of(List.of(cutOff)).isReachedBy(5)).isFalse();
    Recency known = Recency.of(List.of(cutOff, new Recency.Report(5, 2, true)));
    assertThat(known.behind(5)).hasValue(2);
    assertThat(known.isReachedBy(8)).isTrue();
  }
}
