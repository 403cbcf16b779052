package dev.lockstep.micro;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.bytes.CodecLimits;
import dev.lockstep.protocol.bytes.DecodeException;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.message.Batch;
import dev.lockstep.protocol.message.Codec;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.message.Request;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;

/** What a request costs in messages: its digest, and its part of a proposal. */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
public class MessageBenchmark {
  /** Of an operation. */
  @Param({"0", "1024"})
  public int bytes;

  private Bytes operation;
  private Message proposal;
  private byte[] encoded;
  private long sequence;

  /** Makes a proposal that has all its requests with it. */
  @Setup
  public void prepare() {
    operation = new Bytes(new byte[bytes]);
    List<Long> sessions = LongStream.range(0, Requests.COUNT).boxed().toList();
    List<Request> requests = Requests.round(sessions, 1, operation);
    Batch batch = Requests.batch(1, requests);
    proposal = new Message.Propose(1, 0, batch, requests);
    encoded = Codec.encode(proposal);
  }

  /** A request as it comes from a client: with its digest. */
  @Benchmark
  public Digest digest() {
    return Requests.request(1, sequence++, operation).digest();
  }

  /** For each request of the proposal. */
  @Benchmark
  @OperationsPerInvocation(Requests.COUNT)
  public byte[] encode() {
    return Codec.encode(proposal);
  }

  /** For each request of the proposal. Bodies are hashed only when somebody asks. */
  @Benchmark
  @OperationsPerInvocation(Requests.COUNT)
  public Message decode() throws DecodeException {
    return Codec.decode(encoded, CodecLimits.DEFAULTS);
  }
}
