package dev.lockstep.apps.ledger;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.lockstep.config.ClusterConfig;
import dev.lockstep.config.ClusterKeys;
import dev.lockstep.protocol.view.View;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class AnsweringMembersTest {
  @Test
  void aSilentMemberGetsNoReadUntilItAnswersItsProbe() throws IOException {
    View view =
        ClusterConfig.builder("four").local(ClusterKeys.generate(4)).faults(1).build().view();
    CompletableFuture<byte[]> late = new CompletableFuture<>();
    List<Operation> askedOfLate = new ArrayList<>();
    List<Store> stores =
        new AnsweringMembers(
                (id, query) -> {
                  if (id == 2) {
                    askedOfLate.add(Operation.of(query));
                    return late;
                  }
                  return CompletableFuture.completedFuture(new byte[] {1});
                },
                () -> 0)
            .stores(view);
    assertThatThrownBy(() -> stores.get(2).frontier(1)).isInstanceOf(IOException.class);
    assertThat(askedOfLate).containsExactly(Operation.COMPLETE);
    assertThat(stores.get(3).frontier(1)).containsExactly(1);
    late.complete(new byte[] {2});
    assertThat(stores.get(2).frontier(1)).containsExactly(2);
  }
}
