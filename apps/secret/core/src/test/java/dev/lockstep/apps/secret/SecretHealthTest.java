package dev.lockstep.apps.secret;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.api.ServiceCondition;
import dev.lockstep.api.ServiceHealth.Group;
import dev.lockstep.services.command.ByteWriter;
import dev.lockstep.testkit.TestHost;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SecretHealthTest {
  private static final List<Integer> ALL = List.of(0, 1, 2, 3);

  private final TestHost host = new TestHost(Map.of());
  private final DirectSecrets secrets = new DirectSecrets(host);

  private static ByteWriter put(long version, int... holders) {
    List<Envelope.Slot> slots =
        IntStream.of(holders)
            .mapToObj(id -> new Envelope.Slot(id, new byte[0], new byte[0]))
            .toList();
    return new Envelope(2, new byte[0], new byte[Envelope.TAG_BYTES], slots)
        .writeTo(DirectSecrets.command(Operation.PUT).i64(version))
        .i32(0);
  }

  private static Group reaching(Integer... reachable) {
    return new Group(ALL, List.of(reachable), "");
  }

  @Test
  void followsTheSharesOfThePresentValues() {
    SecretService service = secrets.service;
    Group whole = reaching(0, 1, 2, 3);
    secrets.call(put(1, 0, 1, 2, 3));
    assertThat(service.conditions(whole)).isEmpty();
    assertThat(service.spareMembers(whole)).hasValue(2);

    secrets.call(put(2, 0, 1, 8, 9));
    assertThat(service.conditions(whole)).singleElement().asString().contains("WARNING", "reshare");
    assertThat(service.spareMembers(whole)).hasValue(0);
    assertThat(service.conditions(reaching(1, 2, 3)))
        .first()
        .asString()
        .contains("DEGRADED", "in reach");

    secrets.call(put(3, 0, 9));
    assertThat(service.conditions(whole))
        .singleElement()
        .asString()
        .contains("DEGRADED", "recover");
    assertThat(service.spareMembers(whole)).isEmpty();

    secrets.call(DirectSecrets.command(Operation.DELETE));
    assertThat(service.conditions(whole)).isEmpty();
  }

  @Test
  void aCheckpointGivesTheSameVerdict() throws IOException {
    secrets.call(put(1, 0, 1, 2));
    ByteArrayOutputStream saved = new ByteArrayOutputStream();
    secrets.service.snapshot().writeTo(saved);
    SecretService next = new SecretService(host);
    next.restore(new ByteArrayInputStream(saved.toByteArray()));
    assertThat(next.spareMembers(reaching(0, 1, 2, 3))).hasValue(1);
  }

  @Test
  void aWriterCannotGrowTheCensusWithoutBound() {
    ShareCensus census = new ShareCensus();
    List<SecretInfo> all =
        IntStream.range(0, ShareCensus.MAX_KINDS + 2)
            .mapToObj(
                i -> new SecretInfo("a", 1, 1, 2, List.of(0, 1, 2, 3, 4 + i), List.of(), List.of()))
            .toList();
    all.forEach(census::add);
    assertThat(census.conditions(reaching(0, 1, 2)))
        .extracting(ServiceCondition::message)
        .singleElement()
        .asString()
        .contains("not counted the shares of 2 secrets");
    all.forEach(census::remove);
    assertThat(census.conditions(reaching())).isEmpty();
  }
}
