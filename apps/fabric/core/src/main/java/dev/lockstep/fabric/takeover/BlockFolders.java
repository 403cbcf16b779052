package dev.lockstep.fabric.takeover;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.lockstep.fabric.ledger.LedgerReader;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.hyperledger.fabric.protos.common.Block;
import org.jspecify.annotations.NullMarked;

/** Reads a chain from a folder, and changes nothing in it. */
@NullMarked
public final class BlockFolders {
  private static final int MAX_BLOCK_BYTES = 256 << 20;

  private BlockFolders() {}

  /**
   * Recognizes Fabric's {@code blockfile_NNNNNN} files, a Lockstep folder of blocks, and one {@code
   * .block} or {@code .pb} file for each block.
   *
   * @param folder that of the channel, or the ledger folder of a Fabric orderer
   */
  public static BlockSource open(Path folder, String channel) throws IOException {
    Path below = folder.resolve("chains").resolve(channel);
    Path chain = Files.isDirectory(below) ? below : folder;
    if (!Files.isDirectory(chain)) {
      throw new IOException(chain + " is not a folder");
    }
    if (Files.isRegularFile(chain.resolve("blocks"))) {
      return (from, sink) -> readLockstep(chain, sink);
    }
    List<Path> ledger = files(chain, "blockfile_[0-9]+");
    List<Path> single = files(chain, "[^.].*\\.(block|pb)");
    if (ledger.isEmpty() && single.isEmpty()) {
      throw new IOException(
          chain
              + " holds no blocks; name the folder with the channel's blockfile_000000, like"
              + " /var/hyperledger/production/orderer/chains/"
              + channel);
    }
    return (from, sink) -> {
      for (Path file : ledger.isEmpty() ? single : ledger) {
        try (InputStream in = new BufferedInputStream(Files.newInputStream(file))) {
          if (ledger.isEmpty()) {
            sink.accept(Block.parseFrom(in.readNBytes(MAX_BLOCK_BYTES)));
          } else {
            readBlockfile(in, sink);
          }
        } catch (InvalidProtocolBufferException e) {
          throw new IOException(
              file + " is damaged or ends within a block; copy it from a stopped orderer", e);
        }
      }
    };
  }

  /** Shorter names first, so that block 9 comes before block 10. */
  private static List<Path> files(Path folder, String pattern) throws IOException {
    try (Stream<Path> all = Files.list(folder)) {
      return all.filter(each -> each.getFileName().toString().matches(pattern))
          .sorted(
              Comparator.comparingInt((Path each) -> each.toString().length())
                  .thenComparing(Comparator.naturalOrder()))
          .toList();
    }
  }

  private static void readLockstep(Path folder, BlockSource.Sink sink) throws IOException {
    LedgerReader.Read read =
        LedgerReader.read(folder, stored -> sink.accept(Block.parseFrom(stored.bytes())));
    if (read.restBytes() > 0) {
      throw new IOException(
          folder + " is damaged or still being written after block " + (read.height() - 1));
    }
  }

  /** The format of Fabric's common/ledger/blkstorage: each block follows its length as a varint. */
  private static void readBlockfile(InputStream in, BlockSource.Sink sink) throws IOException {
    for (int first = in.read(); first >= 0; first = in.read()) {
      int length = CodedInputStream.readRawVarint32(first, in);
      if (length < 0 || length > MAX_BLOCK_BYTES) {
        throw new InvalidProtocolBufferException("the length is out of range");
      }
      CodedInputStream fields = CodedInputStream.newInstance(in.readNBytes(length));
      Block.Builder block = Block.newBuilder();
      block
          .getHeaderBuilder()
          .setNumber(fields.readUInt64())
          .setDataHash(fields.readBytes())
          .setPreviousHash(fields.readBytes());
      for (long left = fields.readUInt64(); left > 0; left--) {
        block.getDataBuilder().addData(fields.readBytes());
      }
      for (long left = fields.readUInt64(); left > 0; left--) {
        block.getMetadataBuilder().addMetadata(fields.readBytes());
      }
      if (fields.getTotalBytesRead() != length) {
        throw new InvalidProtocolBufferException("the block does not have its length");
      }
      sink.accept(block.build());
    }
  }
}
