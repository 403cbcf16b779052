package dev.lockstep.fabric.frontend;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.api.Invoker;
import dev.lockstep.config.ClusterConfig;
import dev.lockstep.config.ClusterKeys;
import dev.lockstep.fabric.RulesVersion;
import dev.lockstep.fabric.node.ConsortiumClient;
import dev.lockstep.testsupport.Await;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class ChannelCatalogTest {

  @Test
  void manyRefreshesWhileTheGroupIsSlowBecomeOneQuestion() throws Exception {
    AtomicInteger questions = new AtomicInteger();
    CompletableFuture<byte[]> answer = new CompletableFuture<>();
    Invoker group =
        (Invoker)
            Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {Invoker.class},
                (proxy, method, arguments) -> {
                  questions.incrementAndGet();
                  return answer;
                });
    ClusterConfig cluster = ClusterConfig.builder("fabric").local(ClusterKeys.generate(4)).build();
    Frontend.Settings settings =
        new Frontend.Settings(
            cluster, null, null, null, null, null, null, Path.of("unused"), null, null, null, null);

    try (ChannelCatalog catalog =
        new ChannelCatalog(
            settings,
            new ConsortiumClient(group, cluster.clusterDigest(), () -> RulesVersion.CURRENT),
            null,
            null)) {
      catalog.lookSoon();
      Await.until("the group is asked", () -> questions.get() == 1);
      for (int i = 0; i < 1000; i++) {
        catalog.lookSoon();
      }
      answer.completeExceptionally(new IOException("no answer"));
      catalog.look().exceptionally(failure -> null).get(1, TimeUnit.MINUTES);
    }

    assertThat(questions).as("the first, one for all refreshes, and the last").hasValue(3);
  }
}
