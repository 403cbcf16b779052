package dev.lockstep.peers;

import dev.lockstep.benchmarks.compare.Contestant;
import io.aeron.archive.Archive;
import io.aeron.archive.ArchiveThreadingMode;
import io.aeron.archive.client.AeronArchive;
import io.aeron.cluster.ClusteredMediaDriver;
import io.aeron.cluster.ConsensusModule;
import io.aeron.cluster.service.ClusteredServiceContainer;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.MinMulticastFlowControlSupplier;
import io.aeron.driver.ThreadingMode;
import java.io.File;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.agrona.IoUtil;
import org.agrona.concurrent.NoOpLock;

/**
 * Aeron Cluster. Its threads sleep when there is nothing to do: spinning, which is recommended
 * where each has a processor, would only take the two that there are from each other.
 */
public final class AeronPeer implements Contestant {
  private static final String TERM = "term-length=16m";
  private static final int CONTROL = 6;

  /** Made by the processes of the comparison. */
  public AeronPeer() {}

  private static String address(Layout layout, int replica, int which) {
    return "127.0.0.1:" + layout.port(replica, which);
  }

  /** For each member where it is reached by clients, members, log, catch-up and its archive. */
  private static String members(Layout layout) {
    return IntStream.range(0, layout.replicas())
        .mapToObj(
            id ->
                id
                    + ","
                    + IntStream.range(0, 5)
                        .mapToObj(which -> address(layout, id, which))
                        .collect(Collectors.joining(",")))
        .collect(Collectors.joining("|"));
  }

  /** Aeron's buffers are to be in memory; they are removed when the process ends. */
  static String mediaFolder(Layout layout, String name) {
    File memory = new File("/dev/shm");
    File parent = memory.isDirectory() ? memory : layout.folder().toFile();
    File folder = new File(parent, layout.folder().getFileName() + "-" + name);
    Runtime.getRuntime().addShutdownHook(new Thread(() -> IoUtil.delete(folder, true)));
    return folder.getPath();
  }

  @Override
  public void startReplica(Layout layout, int id) {
    String media = mediaFolder(layout, "aeron-" + id);
    File folder = layout.folder().resolve("aeron-" + id).toFile();
    int sync = layout.synced() ? 1 : 0;
    MediaDriver.Context driver =
        new MediaDriver.Context()
            .aeronDirectoryName(media)
            .threadingMode(ThreadingMode.SHARED)
            .termBufferSparseFile(true)
            .multicastFlowControlSupplier(new MinMulticastFlowControlSupplier());
    Archive.Context archive =
        new Archive.Context()
            .aeronDirectoryName(media)
            .archiveDir(new File(folder, "archive"))
            .controlChannel("aeron:udp?endpoint=" + address(layout, id, 4))
            .localControlChannel("aeron:ipc?term-length=64k")
            .replicationChannel("aeron:udp?endpoint=127.0.0.1:0")
            .recordingEventsEnabled(false)
            .threadingMode(ArchiveThreadingMode.SHARED)
            .fileSyncLevel(sync)
            .catalogFileSyncLevel(sync);
    AeronArchive.Context archiveClient =
        new AeronArchive.Context()
            .lock(NoOpLock.INSTANCE)
            .controlRequestChannel(archive.localControlChannel())
            .controlRequestStreamId(archive.localControlStreamId())
            .controlResponseChannel(archive.localControlChannel())
            .aeronDirectoryName(media);
    ConsensusModule.Context consensus =
        new ConsensusModule.Context()
            .clusterMemberId(id)
            .clusterMembers(members(layout))
            .clusterDir(new File(folder, "cluster"))
            .ingressChannel("aeron:udp?" + TERM)
            .replicationChannel("aeron:udp?endpoint=127.0.0.1:0")
            .logChannel(
                "aeron:udp?"
                    + TERM
                    + "|control-mode=manual|control="
                    + address(layout, id, CONTROL))
            .fileSyncLevel(sync)
            .archiveContext(archiveClient.clone());
    ClusteredMediaDriver.launch(driver, archive, consensus);
    ClusteredServiceContainer.launch(
        new ClusteredServiceContainer.Context()
            .aeronDirectoryName(media)
            .archiveContext(archiveClient.clone())
            .clusterDir(new File(folder, "cluster"))
            .clusteredService(new AeronNullService()));
  }

  @Override
  public Connection connect(Layout layout, int number, int mostCalls) {
    String ingress =
        IntStream.range(0, layout.replicas())
            .mapToObj(id -> id + "=" + address(layout, id, 0))
            .collect(Collectors.joining(","));
    return new AeronClient(
        mediaFolder(layout, "aeron-client-" + number), ingress, "aeron:udp?" + TERM);
  }
}
