package dev.lockstep.network;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.protocol.message.ClientId;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class SeatsTest {
  private static final Seats.Party ACME = new Seats.Party("acme", false);
  private static final Seats.Party OTHER = new Seats.Party("other", false);

  private final NetworkCounters counters = new NetworkCounters();
  private final Seats seats = new Seats(NetworkLimits.forClients().withConnections(6, 3), counters);
  private final List<Integer> ended = new ArrayList<>();

  private boolean connects(int client, Seats.Party party) {
    ClientId id = new ClientId(0, client);
    if (!seats.take(id, party)) {
      return false;
    }
    seats.sit(id, () -> ended.add(client));
    return true;
  }

  private long connected(int from, int count, Seats.Party party) {
    return IntStream.range(from, from + count).filter(each -> connects(each, party)).count();
  }

  @Test
  void anOrganisationWithManyIdentitiesKeepsOnlyItsShare() {
    assertThat(connected(0, 10, ACME)).isEqualTo(6);
    assertThat(connected(100, 10, OTHER)).isEqualTo(3);
    assertThat(connected(10, 10, ACME)).isZero();

    assertThat(ended).hasSize(3).allMatch(client -> client < 100);
    assertThat(seats.taken()).isEqualTo(6);
    assertThat(counters.total(NetworkCounters.Event.CONNECTIONS_FULL)).isEqualTo(24);
  }

  @Test
  void anOperatorGetsInWhenItsOwnOrganisationHasAllSeats() {
    connected(0, 6, ACME);

    assertThat(connects(9, new Seats.Party("acme", true))).isTrue();
    assertThat(ended).hasSize(1);
  }

  @Test
  void anIdentityWithSeveralConnectionsGivesOneToAnIdentityWithout() {
    assertThat(IntStream.range(0, 4).filter(any -> connects(1, ACME))).hasSize(3);
    connected(2, 3, ACME);

    assertThat(connected(10, 5, ACME)).isEqualTo(2);
    assertThat(ended).containsExactly(1, 1);
  }

  @Test
  void aSeatThatWasTakenAwayIsNotGivenBackAgain() {
    ClientId first = new ClientId(0, 1);
    Runnable end = () -> {};
    connects(1, ACME);
    seats.take(first, ACME);
    seats.sit(first, end);
    connected(2, 5, ACME);

    seats.leave(first, end);

    assertThat(seats.taken()).isEqualTo(6);
  }

  @Test
  void clientsLeaveDescriptorsForTheFiles() {
    NetworkLimits limits = NetworkLimits.forClients();

    assertThat(limits.withinDescriptors(65_536).connections()).isGreaterThan(10_000);
    assertThat(limits.withinDescriptors(8192).connections()).isEqualTo(6144);
    assertThat(limits.withinDescriptors(1024).connections()).isEqualTo(512);
  }
}
