package dev.lockstep.capacity;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class CapacityTest {
  private static final long MEGABYTE = 1_000_000;

  private final AtomicLong now = new AtomicLong();
  private final List<String> dropped = new ArrayList<>();

  private static ArrayDeque<Capacity.Claim> fill(Capacity capacity, String identity, long size) {
    ArrayDeque<Capacity.Claim> claims = new ArrayDeque<>();
    for (Capacity.Claim next = capacity.claim(identity);
        next.resize(size);
        next = capacity.claim(identity)) {
      claims.add(next);
    }
    return claims;
  }

  private Capacity.Claim named(Capacity capacity, String identity, String name) {
    return capacity.claim(identity, () -> dropped.add(name));
  }

  @Test
  void oneIdentityLeavesRoomAndTwoThatWantMoreGetEqualParts() {
    Capacity calls = new Capacity("calls", 700);
    Map<String, ArrayDeque<Capacity.Claim>> open =
        Map.of("ann", fill(calls, "ann", 1), "bob", fill(calls, "bob", 1));
    assertThat(calls.heldBy("ann")).isEqualTo(525);
    assertThat(calls.refusals()).isEqualTo(2);
    for (int i = 0; i < 1000; i++) {
      open.forEach((identity, claims) -> {
        claims.remove().close();
        claims.addAll(fill(calls, identity, 1));
      });
    }
    assertThat(calls.heldBy("ann")).isBetween(297L, 303L);
    assertThat(calls.heldBy("bob")).isBetween(297L, 303L);
    assertThat(calls.claim("eve").resize(1)).isTrue();
  }

  @Test
  void smallClaimsPassTheLargeOnesOfTheirIdentity() {
    Capacity bytes = new Capacity("requests", 100 * MEGABYTE);
    assertThat(fill(bytes, "ann", MEGABYTE)).hasSize(50);
    assertThat(fill(bytes, "ann", 50_000)).hasSize(500);
  }

  @Test
  void oneClaimMayTakeAllAndAClosedOneNothing() {
    Capacity bytes = new Capacity("answers", MEGABYTE);
    Capacity.Claim claim = bytes.claim("ann");
    assertThat(claim.resize(MEGABYTE)).isTrue();
    assertThat(claim.resize(MEGABYTE + 1)).isFalse();
    claim.force(2 * MEGABYTE);
    assertThat(bytes.claim("bob").resize(1)).isFalse();
    claim.close();
    claim.close();
    claim.force(5);
    assertThat(claim.resize(5)).isFalse();
    assertThat(bytes.used()).isZero();
  }

  @Test
  void aSlowCallerGivesWayOnlyLateAndNotToAnIdentityThatHoldsMore() {
    Capacity bytes = new Capacity("requests", 100 * MEGABYTE, now::get);
    Capacity.Claim slow = named(bytes, "ann", "slow");
    slow.resize(20 * MEGABYTE);
    slow.awaitCaller(true);
    named(bytes, "bob", "working").resize(70 * MEGABYTE);

    now.set(TimeUnit.SECONDS.toNanos(11));
    assertThat(bytes.claim("eve").resize(25 * MEGABYTE)).isFalse();
    now.set(TimeUnit.SECONDS.toNanos(12));
    assertThat(bytes.claim("bob").resize(25 * MEGABYTE)).isFalse();
    assertThat(dropped).isEmpty();
    assertThat(bytes.claim("eve").resize(25 * MEGABYTE)).isTrue();
    assertThat(dropped).containsExactly("slow");
  }

  @Test
  void strangersOfTheBusiestAddressMakeRoomAndAdmittedConnectionsStay() {
    Entrance entrance = new Entrance(3);
    assertThat(entrance.arrive("b", () -> dropped.add("admitted")).admit("bob")).isTrue();
    entrance.arrive("a", () -> dropped.add("a"));
    for (String name : List.of("b1", "b2", "b3", "b4")) {
      entrance.arrive("b", () -> dropped.add(name));
    }
    assertThat(dropped).containsExactly("b1", "b2");

    Entrance.Ticket second = entrance.arrive("b", () -> {});
    Entrance.Ticket third = entrance.arrive("b", () -> {});
    assertThat(second.admit("bob")).isTrue();
    assertThat(third.admit("bob")).isFalse();
    second.close();
    assertThat(third.admit("bob")).isTrue();
  }
}
