package dev.lockstep.replica.execution;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.lockstep.api.MessageContext;
import dev.lockstep.api.SingleExecutable;
import dev.lockstep.api.VersionedService;
import dev.lockstep.config.ClusterConfig;
import dev.lockstep.config.ClusterKeys;
import dev.lockstep.network.wire.VersionsQuery;
import dev.lockstep.protocol.rules.DeliveryRule;
import dev.lockstep.protocol.rules.ViewChangeRule;
import dev.lockstep.protocol.view.Build;
import dev.lockstep.protocol.view.Extensions;
import dev.lockstep.protocol.view.View;
import dev.lockstep.protocol.view.ViewChange;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** What becomes of code whose build a switch does not name. */
class OtherBuildTest {
  private static final Build NAMED = Build.parse("a".repeat(64));
  private static final Build OTHER = Build.parse("b".repeat(64));
  private static final View FIRST =
      ClusterConfig.builder("g").local(ClusterKeys.generate(4)).build().view();
  private static final View SWITCHED =
      after(FIRST, ViewChange.of(FIRST).withServiceVersion(2).withBuild(NAMED));
  private static final VersionsQuery BEFORE = new VersionsQuery(5, 1, 1);

  private final List<String> stops = new ArrayList<>();

  private record Code(int version) implements SingleExecutable, VersionedService {
    @Override
    public byte[] executeOrdered(byte[] command, MessageContext context) {
      return command;
    }

    @Override
    public byte[] executeUnordered(byte[] command, MessageContext context) {
      return command;
    }
  }

  private static View after(View base, ViewChange change) {
    return ViewChangeRule.STANDARD.next(change, base, base.firstInstance(), 0);
  }

  private ServiceVersions code(int version, Build build) {
    return new ServiceVersions(new Code(version), Optional.of(build), stops::add);
  }

  @Test
  void itDoesNotExecuteTheSwitch() {
    assertThat(code(2, NAMED).canExecute(FIRST, SWITCHED, DeliveryRule.STANDARD)).isTrue();
    assertThat(code(2, OTHER).canExecute(FIRST, SWITCHED, DeliveryRule.STANDARD)).isFalse();
  }

  @Test
  void onlyAVerifiedStateWithThatVersionInForceStopsIt() {
    ServiceVersions other = code(2, OTHER);
    other.requireBuild(SWITCHED, BEFORE, false);
    other.requireBuild(SWITCHED, new VersionsQuery(5, 2, 1), true);
    other.requireInForce(SWITCHED, 1);
    code(3, OTHER).requireBuild(SWITCHED, BEFORE, true);
    assertThat(stops).isEmpty();

    assertThatThrownBy(() -> other.requireBuild(SWITCHED, new VersionsQuery(5, 2, 2), true))
        .isInstanceOf(EffectCheck.Stopped.class);
    other.requireInForce(SWITCHED, 2);
    assertThat(stops).hasSize(2).allMatch(each -> each.contains("build " + NAMED));
  }

  @Test
  void aBuildBindsUntilTheNextSwitch() {
    assertThat(after(SWITCHED, ViewChange.of(SWITCHED)).build()).contains(NAMED);
    assertThat(after(SWITCHED, ViewChange.of(SWITCHED).withServiceVersion(3)).build()).isEmpty();
    assertThat(SWITCHED.raisedTo(Extensions.ofService(3)).build()).isEmpty();
    assertThat(SWITCHED.revokedIdentities()).isEmpty();
  }

  @Test
  void aBundledServiceHasNoBuild() throws IOException {
    assertThat(ServiceCode.build(new Code(2))).isEmpty();
  }
}
