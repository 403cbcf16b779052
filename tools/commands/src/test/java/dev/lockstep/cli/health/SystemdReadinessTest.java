package dev.lockstep.cli.health;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.lockstep.launch.AdminClient;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(5)
class SystemdReadinessTest {
  private final List<String> sent = new ArrayList<>();
  private final List<String> warnings = new ArrayList<>();
  private int failures;

  private void send(List<String> options) throws IOException {
    if (failures-- > 0) {
      throw new IOException("systemd-notify has failed");
    }
    sent.addAll(options);
  }

  private static AdminClient.Answer answer(boolean isHealthy) {
    ObjectNode status = JsonNodeFactory.instance.objectNode();
    status.put("process", ProcessHandle.current().pid()).put("healthy", isHealthy);
    status
        .putArray("conditions")
        .addObject()
        .put("code", "disk_stalled")
        .put("severity", "unavailable")
        .put("message", "its disk stalls");
    return new AdminClient.Answer(status, null);
  }

  @Test
  void theStartOfAReplicaThatNeverTakesPartEnds() throws Exception {
    for (AdminClient.Answer always : List.of(answer(false), new AdminClient.Answer(null, null))) {
      sent.clear();
      new SystemdReadiness(this::send, warnings::add).report(() -> always, Duration.ofMillis(1));
      assertThat(sent).contains("--ready").last().asString().contains("does not take part");
    }
  }

  @Test
  void failedMessagesDoNotKeepTheReadinessBack() throws Exception {
    failures = 2;
    List<AdminClient.Answer> answers = new ArrayList<>(List.of(answer(false), answer(true)));

    new SystemdReadiness(this::send, warnings::add)
        .report(() -> answers.remove(0), Duration.ofHours(1));

    assertThat(sent).containsExactly("--ready", "--status=Started, and took part");
    assertThat(warnings).hasSize(1);
  }
}
