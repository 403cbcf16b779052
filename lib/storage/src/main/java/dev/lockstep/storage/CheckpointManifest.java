package dev.lockstep.storage;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.bytes.CodecLimits;
import dev.lockstep.protocol.bytes.DecodeException;
import dev.lockstep.protocol.bytes.Decoder;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.bytes.Encoder;
import dev.lockstep.protocol.port.Checkpoint;
import dev.lockstep.protocol.replica.checkpoint.CheckpointHead;
import java.util.List;

/**
 * What a checkpoint consists of. Canonical bytes:
 *
 * <pre>
 * u8     version, 1
 * i64    instance
 * bytes  head
 * i64    total bytes of the content
 * i32    number of pieces, then the SHA-256 digest of each
 * i32    size of a piece, only if that is less than {@link #PIECE_BYTES}, as in the simulator
 * </pre>
 *
 * @param instance of which the checkpoint holds the state after its delivery
 * @param head the protocol's part, opaque here (what of it differs between correct replicas, such
 *     as certificates, is for the protocol to say)
 * @param totalBytes length of the content, the service's part
 * @param pieces digests of the pieces that the content is cut into; the last may be shorter
 * @param pieceSize in bytes
 */
public record CheckpointManifest(
    long instance, Bytes head, long totalBytes, List<Digest> pieces, int pieceSize) {
  /** Size of a piece: what is verified, read and sent at once. */
  public static final int PIECE_BYTES = CodecLimits.PIECE_BYTES;

  /** Most bytes of the head, which is held in memory whole. */
  public static final int HEAD_BYTES_MOST = 1 << 30;

  /** Most pieces: a content of a tebibyte. */
  private static final int PIECES_MOST = 1 << 20;

  static final int VERSION = 1;

  public CheckpointManifest {
    pieces = List.copyOf(pieces);
    if (instance < 0
        || totalBytes < 0
        || head.length() > HEAD_BYTES_MOST
        || pieces.size() > PIECES_MOST
        || pieceSize < 1
        || pieceSize > PIECE_BYTES
        || pieces.size() != (totalBytes + pieceSize - 1) / pieceSize) {
      throw new IllegalArgumentException(
          pieces.size()
              + " pieces and a head of "
              + head.length()
              + " bytes do not form a checkpoint of "
              + totalBytes
              + " bytes at instance "
              + instance);
    }
  }

  public CheckpointManifest(long instance, Bytes head, long totalBytes, List<Digest> pieces) {
    this(instance, head, totalBytes, pieces, PIECE_BYTES);
  }

  /** Length of a piece in bytes. */
  public int pieceBytes(int index) {
    return (int) Math.min(pieceSize, totalBytes - (long) index * pieceSize);
  }

  /** Digest of instance and content, without the head: equal where services agree. */
  public Digest contentDigest() {
    Encoder out = new Encoder(64 + pieces.size() * Digest.BYTES).label("LOCKSTEP-CHECKPOINT");
    out.i64(instance).i64(totalBytes).i32(pieces.size());
    pieces.forEach(out::digest);
    return out.hash();
  }

  /** The hash of the whole state, which is equal on all correct replicas. */
  public Digest stateHash() throws LogException {
    try {
      return CheckpointHead.manifest(new Checkpoint(instance, head, totalBytes, pieces), pieceSize)
          .hash();
    } catch (DecodeException e) {
      throw new LogException(
          "the checkpoint at instance " + instance + " cannot be read: " + e.getMessage(), e);
    }
  }

  public byte[] encode() {
    List<byte[]> parts = encodeInParts();
    Encoder out = new Encoder(parts.stream().mapToInt(part -> part.length).sum());
    parts.forEach(out::raw);
    return out.toByteArray();
  }

  /** The same bytes without a copy of the head, which may be long. */
  List<byte[]> encodeInParts() {
    Encoder before = new Encoder().u8(VERSION).i64(instance).i32(head.length());
    Encoder after = new Encoder().i64(totalBytes).i32(pieces.size());
    pieces.forEach(after::digest);
    if (pieceSize < PIECE_BYTES) {
      after.i32(pieceSize);
    }
    return List.of(before.toByteArray(), head.array(), after.toByteArray());
  }

  /** Refuses all bytes but those of a manifest; they may come from anybody. */
  public static CheckpointManifest decode(byte[] bytes) throws DecodeException {
    Decoder in = new Decoder(bytes, CodecLimits.DEFAULTS);
    int version = in.u8();
    if (version != VERSION) {
      throw in.refuse("version " + version + " of a checkpoint manifest is not known");
    }
    long instance = in.i64();
    Bytes head = in.bytes(HEAD_BYTES_MOST, "head");
    long totalBytes = in.i64();
    List<Digest> pieces = in.list(PIECES_MOST, Digest.BYTES, "pieces", Decoder::digest);
    int pieceSize = in.remaining() == 0 ? PIECE_BYTES : in.i32();
    in.end();
    try {
      return new CheckpointManifest(instance, head, totalBytes, pieces, pieceSize);
    } catch (IllegalArgumentException e) {
      throw in.refuse(e.getMessage());
    }
  }
}
