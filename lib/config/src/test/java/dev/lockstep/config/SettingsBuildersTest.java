package dev.lockstep.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.lockstep.protocol.client.ClientConfig;
import dev.lockstep.protocol.replica.ReplicaConfig;
import dev.lockstep.protocol.view.Limits;
import dev.lockstep.protocol.view.View.RequestAuthentication;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class SettingsBuildersTest {
  private static Duration ms(int millis) {
    return Duration.ofMillis(millis);
  }

  @Test
  void eachClientSettingReachesItsComponent() {
    ClientSettings built =
        ClientSettings.builder()
            .retransmit(ms(1))
            .retransmitCap(ms(2))
            .readTimeout(ms(3))
            .callTimeout(ms(4))
            .openDeadline(ms(5))
            .queuedCalls(6)
            .build();
    assertThat(built)
        .isEqualTo(new ClientSettings(new ClientConfig.Timing(1000, 2000, 3000, 4000, 5000), 6));
    assertThat(built.toBuilder().build()).isEqualTo(built);
    assertThat(ClientSettings.builder().build()).isEqualTo(ClientSettings.defaults());
  }

  @Test
  void eachReplicaSettingReachesItsComponent() {
    ReplicaSettings built =
        ReplicaSettings.builder(7)
            .data(Path.of("d"), Durability.ASYNC)
            .bind("b")
            .adminHost("a")
            .adminPort(9)
            .requestTimeout(ms(40))
            .timeoutDoublings(2)
            .statusPeriod(ms(3))
            .fetchPeriod(ms(4))
            .batchPause(ms(5))
            .peerRequests(6)
            .peerBytes(7)
            .logBytes(8)
            .transferBytes(1 << 20)
            .build();
    assertThat(built)
        .isEqualTo(
            new ReplicaSettings(
                7,
                Optional.of(Path.of("d")),
                "b",
                "a",
                9,
                Durability.ASYNC,
                new ReplicaConfig.Timing(40_000, 2, 3000, 4000, 5000),
                new ReplicaConfig.Budgets(6, 7, 8, 1 << 20)));
    assertThat(built.toBuilder().build()).isEqualTo(built);
  }

  @Test
  void eachLimitReachesItsComponent() {
    Limits built =
        LimitsBuilder.defaults()
            .batchRequests(1)
            .batchBytes(2)
            .requestBytes(3)
            .sessionWindow(4)
            .clientInFlight(5)
            .sessionsPerClient(6)
            .sessions(7)
            .replyCacheBytes(8)
            .sessionTimeout(ms(9))
            .openBound(ms(10))
            .clockBound(ms(11))
            .authentication(RequestAuthentication.SIGNED)
            .requestTimeout(ms(12))
            .build();
    assertThat(built)
        .isEqualTo(
            new Limits(
                1,
                2,
                3,
                4,
                5,
                6,
                7,
                8,
                9000,
                10_000,
                11_000,
                RequestAuthentication.SIGNED,
                12_000));
    assertThat(LimitsBuilder.from(built).build()).isEqualTo(built);
    assertThatThrownBy(LimitsBuilder.defaults().requestBytes(0)::build)
        .hasMessageContaining("limits.request-bytes is 0");
  }
}
