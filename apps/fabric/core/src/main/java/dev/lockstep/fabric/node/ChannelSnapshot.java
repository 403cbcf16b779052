package dev.lockstep.fabric.node;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.lockstep.fabric.RefusedException;
import dev.lockstep.fabric.consortium.Directory;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.services.command.SnapshotInput;
import dev.lockstep.services.command.SnapshotOutput;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.hyperledger.fabric.protos.common.BlockHeader;

/** The state of one channel, fixed; nothing in it changes any more. */
record ChannelSnapshot(
    String id,
    ByteString genesis,
    BlockHeader newest,
    long lastConfig,
    ByteString config,
    List<BatchCutter.Pending> pending,
    long firstMicros,
    Digest[] window) {
  private static final String NAME = "fabric-ordering";
  private static final int VERSION = 2;

  /** Ends with the directory. Written only when that is not empty, since no release reads it. */
  private static final int VERSION_WITH_DIRECTORY = 3;

  /** Adds the paused channels. Written only after a restore. */
  private static final int VERSION_WITH_PAUSE = 4;

  private static final int MOST_NAME_BYTES = 512;
  private static final int MOST_HEADER_BYTES = 1024;
  private static final int MOST_BYTES = 128 << 20;

  static ChannelSnapshot of(ChannelState channel) {
    return new ChannelSnapshot(
        channel.id(),
        channel.genesis,
        channel.newest,
        channel.lastConfig,
        channel.rules.bytes(),
        channel.cutter.pending(),
        channel.cutter.firstMicros(),
        channel.window.toArray());
  }

  /** The whole state of the service. */
  record State(List<ChannelState> channels, Directory directory, RestorePause pause) {}

  static void write(
      List<ChannelSnapshot> channels, Directory directory, RestorePause pause, OutputStream stream)
      throws IOException {
    boolean restored = pause.restore() > 0;
    boolean plain = !restored && directory.equals(Directory.EMPTY);
    SnapshotOutput out =
        new SnapshotOutput(
            stream, NAME, plain ? VERSION : restored ? VERSION_WITH_PAUSE : VERSION_WITH_DIRECTORY);
    out.i64(channels.size());
    for (ChannelSnapshot channel : channels) {
      channel.write(out);
    }
    if (!plain) {
      out.bytes(directory.encode());
    }
    if (restored) {
      out.i64(pause.restore());
      out.i64(pause.channels().size());
      for (String channel : pause.channels()) {
        out.bytes(channel.getBytes(StandardCharsets.UTF_8));
      }
    }
    out.flush();
  }

  private void write(SnapshotOutput out) throws IOException {
    out.bytes(id.getBytes(StandardCharsets.UTF_8));
    out.bytes(genesis.toByteArray());
    out.bytes(newest.toByteArray());
    out.i64(lastConfig);
    out.bytes(config.toByteArray());
    out.i64(firstMicros);
    out.i64(pending.size());
    for (BatchCutter.Pending each : pending) {
      out.bytes(each.envelope().toByteArray());
      out.i64(each.countedBytes());
    }
    out.i64(window.length);
    for (Digest digest : window) {
      out.i64(digest.a());
      out.i64(digest.b());
      out.i64(digest.c());
      out.i64(digest.d());
    }
  }

  /**
   * All channels of a snapshot.
   *
   * @throws IOException if it is none
   */
  static State read(InputStream stream) throws IOException {
    SnapshotInput in = new SnapshotInput(stream, NAME, VERSION, VERSION_WITH_PAUSE);
    List<ChannelState> channels = new ArrayList<>();
    for (long left = in.count(); left > 0; left--) {
      channels.add(readChannel(in));
    }
    Directory directory;
    try {
      directory =
          in.version() == VERSION ? Directory.EMPTY : Directory.decode(in.bytes(MOST_BYTES));
    } catch (dev.lockstep.services.command.RefusedException e) {
      throw in.refuse("its directory is malformed");
    }
    RestorePause pause = in.version() == VERSION_WITH_PAUSE ? readPause(in) : RestorePause.NONE;
    in.end();
    return new State(channels, directory, pause);
  }

  private static RestorePause readPause(SnapshotInput in) throws IOException {
    long restore = in.i64();
    List<String> paused = new ArrayList<>();
    for (long left = in.count(); left > 0; left--) {
      paused.add(new String(in.bytes(MOST_NAME_BYTES), StandardCharsets.UTF_8));
    }
    return new RestorePause(restore, List.copyOf(paused));
  }

  private static ChannelState readChannel(SnapshotInput in) throws IOException {
    String id = new String(in.bytes(MOST_NAME_BYTES), StandardCharsets.UTF_8);
    try {
      ByteString genesis = ByteString.copyFrom(in.bytes(MOST_BYTES));
      BlockHeader newest = BlockHeader.parseFrom(in.bytes(MOST_HEADER_BYTES));
      long lastConfig = in.i64();
      RulesAtConfig rules = RulesAtConfig.ofBytes(id, ByteString.copyFrom(in.bytes(MOST_BYTES)));
      ChannelState channel = new ChannelState(id, genesis, newest, lastConfig, rules);
      long firstMicros = in.i64();
      List<BatchCutter.Pending> pending = new ArrayList<>();
      for (long left = in.count(); left > 0; left--) {
        pending.add(new BatchCutter.Pending(ByteString.copyFrom(in.bytes(MOST_BYTES)), in.i64()));
      }
      channel.cutter.restore(pending, firstMicros);
      for (long left = in.count(); left > 0; left--) {
        channel.window.add(new Digest(in.i64(), in.i64(), in.i64(), in.i64()));
      }
      return channel;
    } catch (InvalidProtocolBufferException | RefusedException e) {
      throw new IOException("the state of channel " + id + " makes no sense: " + e.getMessage(), e);
    }
  }
}
