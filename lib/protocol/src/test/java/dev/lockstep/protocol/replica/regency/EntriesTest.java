package dev.lockstep.protocol.replica.regency;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.message.Certificate;
import dev.lockstep.protocol.message.Claim;
import dev.lockstep.protocol.message.Message.SignedTestimony;
import dev.lockstep.protocol.message.Testimony;
import dev.lockstep.protocol.replica.PartFixture;
import dev.lockstep.protocol.rules.EntryRule;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** What a SYNC may be made of: every replica must come to the same answer. */
class EntriesTest {
  private final RegencyParts parts = new RegencyParts(2);
  private final PartFixture facts = parts.facts;
  private final Entries entries =
      new Entries(
          facts.genesis,
          facts.log,
          facts.window,
          facts.incarnations,
          facts.certificates,
          facts.claims,
          facts.crypto,
          EntryRule.STANDARD);

  private Testimony.Decided decided(long instance) {
    return new Testimony.Decided(instance, facts.chain.batch(instance).digest());
  }

  @Test
  void anEntryIsItsSendersOwn() {
    SignedTestimony own = parts.nothing(1, 1).testimony();
    assertThat(entries.isAuthentic(own)).isTrue();
    assertThat(
            entries.isAuthentic(
                new SignedTestimony(parts.nothing(3, 1).testimony().core(), own.signature())))
        .isFalse();
  }

  /** A leader could fill a SYNC with certificates until nobody can check it in time. */
  @Test
  void eachCertificateProvesSomethingThatIsWantedAndOnce() {
    Certificate one = facts.chain.certificate(1);
    Set<Testimony.Decided> wanted = Set.of(decided(1));
    assertThat(entries.verifiedOrNull(List.of(one), wanted)).containsOnlyKeys(1L);
    assertThat(entries.verifiedOrNull(List.of(one, one), wanted)).isNull();
    assertThat(entries.verifiedOrNull(List.of(one, facts.chain.certificate(2)), wanted)).isNull();
  }

  @Test
  void aCertificateWithoutItsVotesProvesNothing() {
    Certificate good = facts.chain.certificate(1);
    Certificate empty = new Certificate(1, 0, good.digest(), List.of());
    assertThat(entries.verifiedOrNull(List.of(empty), Set.of(decided(1)))).isNull();
    // Nor does it where another one is known by heart.
    facts.deliverUpTo(1);
    assertThat(entries.verifiedOrNull(List.of(empty), Set.of(decided(1)))).isNull();
    assertThat(entries.verifiedOrNull(List.of(good), Set.of(decided(1)))).isNotNull();
  }

  @Test
  void whatIsSaidToBeDecidedNeedsACertificate() {
    Testimony core = new Testimony(1, 1, 0, 1, List.of(decided(1)), List.of());
    assertThat(
            entries.isValid(
                core,
                1,
                entries.verifiedOrNull(
                    List.of(facts.chain.certificate(1)), Entries.decidedIn(List.of(core)))))
        .isTrue();
    assertThat(entries.isValid(core, 1, entries.verifiedOrNull(List.of(), Set.of()))).isFalse();
  }

  /** RULES 27: else a liar could silence a correct replica by the tale that it lost its votes. */
  @Test
  void onlyItsOwnWordShowsThatAReplicaLostItsVotes() {
    Claim real = facts.claim(3, 7);
    Set<Claim> genuine = new HashSet<>();
    assertThat(entries.areGenuine(List.of(real), genuine)).isTrue();
    assertThat(genuine).containsExactly(real);
    assertThat(entries.areGenuine(List.of(new Claim(1, 7, real.signature())), genuine)).isFalse();
    assertThat(entries.areGenuine(List.of(new Claim(3, 8, Bytes.EMPTY)), genuine)).isFalse();
  }

  @Test
  void anEntryOfAnEarlierLifeIsOutdatedByAnyOther() {
    Claim lost = facts.claim(3, 7);
    Testimony before = parts.nothing(3, 1).testimony().core();
    Testimony shows = parts.nothing(1, 1, 0, lost).testimony().core();
    assertThat(entries.hasOutdated(List.of(before, shows))).isTrue();
    Testimony after = parts.nothing(3, 1, 7).testimony().core();
    assertThat(entries.hasOutdated(List.of(after, shows))).isFalse();
  }
}
