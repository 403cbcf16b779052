package dev.lockstep.fabric.node;

import com.google.protobuf.ByteString;
import dev.lockstep.fabric.RulesVersion;
import dev.lockstep.fabric.consortium.SignedProposal;
import dev.lockstep.services.command.ByteReader;
import dev.lockstep.services.command.ByteWriter;
import dev.lockstep.services.command.RefusedException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.hyperledger.fabric.protos.common.Status;

/**
 * The commands of {@link OrderingService} and their replies as bytes.
 *
 * <pre>
 * SUBMIT   u8 1, i32 count, count envelopes       reply: count verdicts
 * TICK     u8 2                                   reply: empty
 * HEIGHTS  u8 3                                   reply: i32 count, count times channel, i64 height,
 *                                                 i64 configuration sequence, i32 waiting messages
 * </pre>
 *
 * <p>A command for version N of the rules, from 2, has u8 1, i32 -N in front. No well-formed
 * command of version 1 begins like that.
 */
public final class Commands {
  static final int SUBMIT = 1;
  static final int TICK = 2;
  static final int HEIGHTS = 3;
  static final int JOIN = 4;
  static final int GENESIS = 5;

  // Only with OrderingRule.CONSORTIUM.
  static final int PROPOSE = 16;
  static final int DIRECTORY = 17;
  static final int OBSTACLES = 18;
  static final int PAUSED = 19;

  /** Most envelopes of one command. */
  public static final int MOST_ENVELOPES = 4096;

  private static final int MOST_ENVELOPE_BYTES = 64 << 20;
  private static final int MOST_HINT_BYTES = 64;
  private static final int MOST_INFO_BYTES = 4096;
  private static final int MOST_CHANNEL_BYTES = 512;

  private Commands() {}

  /**
   * What became of an envelope.
   *
   * @param status SUCCESS if it is ordered, now or before
   * @param info why it is refused, else empty
   * @param sequence of the channel's configuration by which it was judged, if that matters to
   *     whoever submitted it; else -1. A configuration that was made from an older one is to be
   *     made anew once this one is known
   */
  public record Verdict(Status status, String info, long sequence) {
    /** The verdict on an envelope that is ordered. */
    public static final Verdict ORDERED = new Verdict(Status.SUCCESS, "", -1);

    static Verdict refused(Status status, String info) {
      return new Verdict(status, info, -1);
    }

    /** Whether the configuration may be accepted when it is made anew. */
    public boolean isStale() {
      return sequence >= 0;
    }
  }

  /**
   * Where a channel stands.
   *
   * @param height number of the next block
   * @param waiting messages that are ordered, but in no block yet
   */
  public record ChannelHeight(String channel, long height, long configSequence, int waiting) {}

  /** A command's version of the rules, and a reader at its operation. */
  record Opened(RulesVersion rules, ByteReader in) {}

  /** The same command, to be executed by this version of the rules. */
  public static byte[] withRules(RulesVersion rules, byte[] command) {
    byte[] prefix = prefix(rules);
    return ByteBuffer.allocate(prefix.length + command.length).put(prefix).put(command).array();
  }

  private static byte[] prefix(RulesVersion rules) {
    return rules.hasPrefix()
        ? new ByteWriter().u8(SUBMIT).i32(-rules.number()).toByteArray()
        : new byte[0];
  }

  static Opened open(byte[] command) throws RefusedException {
    ByteReader in = new ByteReader(command);
    for (RulesVersion rules : RulesVersion.values()) {
      byte[] prefix = prefix(rules);
      if (rules.hasPrefix()
          && command.length >= prefix.length
          && Arrays.equals(command, 0, prefix.length, prefix, 0, prefix.length)) {
        in.u8();
        in.i32();
        return new Opened(rules, in);
      }
    }
    return new Opened(RulesVersion.V1, in);
  }

  /** The command that submits envelopes, of any channels. */
  public static byte[] submit(List<ByteString> envelopes) {
    ByteWriter out = new ByteWriter().u8(SUBMIT).i32(envelopes.size());
    envelopes.forEach(each -> out.bytes(each.toByteArray()).bytes(new byte[0]));
    return out.toByteArray();
  }

  /** The command that makes the group look whether a batch is due. It cuts none that is not. */
  public static byte[] tick() {
    return new byte[] {TICK};
  }

  /** The same under these rules, which decide when a batch is due. */
  static byte[] tick(RulesVersion rules) {
    return withRules(rules, tick());
  }

  /** The query for the heights of all channels. */
  public static byte[] heights() {
    return new byte[] {HEIGHTS};
  }

  /**
   * The command that adds a channel. Its answer is that to a SUBMIT of one envelope.
   *
   * @param request see {@link dev.lockstep.fabric.load.Envelopes#join}
   */
  public static byte[] join(ByteString request) {
    return new ByteWriter().u8(JOIN).bytes(request.toByteArray()).toByteArray();
  }

  /**
   * The query for the genesis block of a channel that was added; the answer is empty for others.
   */
  public static byte[] genesis(String channel, RulesVersion rules) {
    return withRules(rules, new ByteWriter().u8(GENESIS).text(channel).toByteArray());
  }

  /** The command that submits a node's proposal. Its answer is an {@code Outcome}. */
  static byte[] propose(SignedProposal proposal, RulesVersion rules) {
    return withRules(rules, proposal.write(new ByteWriter().u8(PROPOSE)).toByteArray());
  }

  /** The query for the consortium's {@code Directory}. */
  static byte[] directory(RulesVersion rules) {
    return withRules(rules, new byte[] {DIRECTORY});
  }

  /** The query for the channels that keep a change of nodes from completing. */
  static byte[] obstacles(RulesVersion rules) {
    return withRules(rules, new byte[] {OBSTACLES});
  }

  /** The query for the channels that a restore has paused. The answer has one name on each line. */
  public static byte[] paused(RulesVersion rules) {
    return withRules(rules, new byte[] {PAUSED});
  }

  static byte[] obstacles(Map<String, String> reasons) {
    ByteWriter out = new ByteWriter().i32(reasons.size());
    reasons.forEach((channel, reason) -> out.text(channel).text(reason));
    return out.toByteArray();
  }

  static Map<String, String> readObstacles(byte[] reply) throws RefusedException {
    ByteReader in = new ByteReader(reply);
    Map<String, String> reasons = new TreeMap<>();
    for (int left = in.count(Integer.BYTES); left > 0; left--) {
      reasons.put(in.string(MOST_CHANNEL_BYTES), in.string(MOST_INFO_BYTES));
    }
    in.end();
    return reasons;
  }

  static byte[] readJoin(ByteReader in) throws RefusedException {
    byte[] request = in.bytes(MOST_ENVELOPE_BYTES);
    in.end();
    return request;
  }

  static String readGenesis(ByteReader in) throws RefusedException {
    String channel = in.string(MOST_CHANNEL_BYTES);
    in.end();
    return channel;
  }

  /** What a SUBMIT holds whose first byte has been read. */
  static List<byte[]> readSubmissions(ByteReader in) throws RefusedException {
    int count = in.count(2 * Integer.BYTES);
    if (count > MOST_ENVELOPES) {
      throw new RefusedException(
          dev.lockstep.services.command.Status.MALFORMED,
          "A command holds " + count + " envelopes, but at most " + MOST_ENVELOPES + " may be.");
    }
    List<byte[]> submissions = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      submissions.add(in.bytes(MOST_ENVELOPE_BYTES));
      in.bytes(MOST_HINT_BYTES); // unused, but filled in stored logs
    }
    in.end();
    return submissions;
  }

  static byte[] verdicts(List<Verdict> verdicts) {
    ByteWriter out = new ByteWriter();
    for (Verdict verdict : verdicts) {
      out.i32(verdict.status.getNumber()).i64(verdict.sequence);
      String info = verdict.info;
      String shown = info.substring(0, Math.min(info.length(), MOST_INFO_BYTES / 4));
      out.bytes(shown.getBytes(StandardCharsets.UTF_8));
    }
    return out.toByteArray();
  }

  /**
   * The reply to a SUBMIT.
   *
   * @throws RefusedException if it is none with so many verdicts
   */
  public static List<Verdict> readVerdicts(byte[] reply, int count) throws RefusedException {
    ByteReader in = new ByteReader(reply);
    List<Verdict> verdicts = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      Status status = Status.forNumber(in.i32());
      long sequence = in.i64();
      String info = in.string(MOST_INFO_BYTES);
      verdicts.add(new Verdict(status == null ? Status.UNKNOWN : status, info, sequence));
    }
    in.end();
    return verdicts;
  }

  static byte[] heights(List<ChannelHeight> heights) {
    ByteWriter out = new ByteWriter().i32(heights.size());
    for (ChannelHeight each : heights) {
      out.text(each.channel).i64(each.height).i64(each.configSequence).i32(each.waiting);
    }
    return out.toByteArray();
  }

  /**
   * The reply to a query for heights.
   *
   * @throws RefusedException if it is none
   */
  public static List<ChannelHeight> readHeights(byte[] reply) throws RefusedException {
    ByteReader in = new ByteReader(reply);
    int count = in.count(Integer.BYTES);
    List<ChannelHeight> heights = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      heights.add(new ChannelHeight(in.string(MOST_CHANNEL_BYTES), in.i64(), in.i64(), in.i32()));
    }
    in.end();
    return heights;
  }
}
