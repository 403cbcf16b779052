package dev.lockstep.network;

import static dev.lockstep.network.PeerCluster.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.lockstep.protocol.view.SiteMatrix;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated
class EmulatedWanTest {
  private static final SiteMatrix MATRIX =
      new SiteMatrix(List.of("a=b", "São Paulo"), new long[][] {{0, 60_000}, {60_000, 0}});

  @TempDir private Path folder;

  @BeforeEach
  void begin() throws IOException {
    new EmulatedWan(MATRIX, List.of(1, 0)).write(folder);
    System.setProperty("lockstep.wan", folder.toString());
  }

  @AfterEach
  void end() {
    System.clearProperty("lockstep.wan");
    System.clearProperty("lockstep.site");
  }

  @Test
  void bothDirectionsAreDelayedAndKeepTheirOrder() throws InterruptedException {
    try (PeerCluster cluster = PeerCluster.withTls(2).startAll()) {
      await("all connected", cluster::isComplete);
      for (int from = 0; from < 2; from++) {
        long start = System.nanoTime();
        for (byte i = 0; i < 20; i++) {
          cluster.node(from).send(1 - from, new byte[] {i});
        }
        for (byte i = 0; i < 20; i++) {
          assertThat(cluster.node(1 - from).next().bytes()).containsExactly(i);
          assertThat(System.nanoTime() - start).isGreaterThanOrEqualTo(30_000_000);
        }
      }
    }
  }

  @Test
  void aCloseFollowsTheLastBytesAndReleasesTheUnsentOnes() {
    EmbeddedChannel channel = new EmbeddedChannel(new DelayLine(1_000));
    ByteBuf last = Unpooled.buffer().writeByte(1);
    ByteBuf unsent = Unpooled.buffer().writeByte(2);
    channel.pipeline().fireChannelRead(last);
    channel.pipeline().fireUserEventTriggered(ChannelInputShutdownEvent.INSTANCE);
    ChannelFuture written = channel.pipeline().write(unsent);

    await(
        "the close",
        () -> {
          channel.runPendingTasks();
          return !channel.isOpen() && written.isDone();
        });

    assertThat(channel.<ByteBuf>readInbound()).isSameAs(last);
    assertThat(written.isSuccess()).isFalse();
    assertThat(unsent.refCnt()).isZero();
  }

  @Test
  void aClientIsDelayedOnlyIfItHasASite() {
    assertThat(IntStream.range(0, 3).mapToLong(EmulatedWan.delaysOfClient())).containsOnly(0L);

    System.setProperty("lockstep.site", "São Paulo");

    assertThat(IntStream.range(0, 3).mapToLong(EmulatedWan.delaysOfClient()))
        .containsExactly(0L, 30_000L, 0L);
  }

  @Test
  void wrongSettingsAreNamed() throws IOException {
    System.setProperty("lockstep.site", "mars");
    assertThatThrownBy(EmulatedWan::delaysOfClient).hasMessageContainingAll("mars", "São Paulo");

    Files.writeString(folder.resolve(EmulatedWan.FILE), "sites=2");
    assertThatThrownBy(EmulatedWan::delaysOfClient).hasMessageContaining("damaged");

    Files.delete(folder.resolve(EmulatedWan.FILE));
    assertThatThrownBy(EmulatedWan::delaysOfClient).hasMessageContaining("up --wan");
  }
}
