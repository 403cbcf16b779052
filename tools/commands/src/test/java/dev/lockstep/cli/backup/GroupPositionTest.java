package dev.lockstep.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import dev.lockstep.launch.AdminClient;
import dev.lockstep.storage.Recency;
import java.util.List;
import org.junit.jupiter.api.Test;

class GroupPositionTest {
  @Test
  void aBackupLacksACallThatWasAnsweredBeforeItsCertificate() {
    JsonNode status =
        JsonNodeFactory.instance
            .objectNode()
            .put("healthy", true)
            .put("lastDelivered", 7)
            .put("lastApplied", 9)
            .put("lag", 0);

    Recency recency =
        Recency.of(List.of(GroupPosition.report(new AdminClient.Answer(status, null))));

    assertThat(recency.behind(7)).hasValue(2);
  }
}
