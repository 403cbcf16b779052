package dev.lockstep.sql.message;

import dev.lockstep.services.command.ByteReader;
import dev.lockstep.services.command.ByteWriter;
import dev.lockstep.services.command.RefusedException;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/** Encodes {@link SqlStep.Checked} and its results. */
@NullMarked
final class CheckedCodec {
  static final int CHECKED_STEP = 32;
  static final int NEEDS_RANGES = 32;
  static final int WROTE = 33;

  private CheckedCodec() {}

  static void write(ByteWriter out, SqlStep.Checked checked) {
    out.flag(checked.step() instanceof SqlStep.Batch);
    if (checked.step() instanceof SqlStep.Execute execute) {
      MessageCodec.writeStatement(out, execute.statement());
      MessageCodec.writeIds(out, execute.ids());
    } else {
      MessageCodec.writeBatch(out, (SqlStep.Batch) checked.step());
    }

    out.i32(checked.rowBytesMax());
    MessageCodec.writeList(
        out,
        checked.ranges(),
        (to, range) ->
            to.text(range.source()).i64(range.first()).i32(range.count()).i64(range.position()));
  }

  static SqlStep.Checked readStep(ByteReader in) throws RefusedException {
    SqlStep step =
        in.flag()
            ? MessageCodec.readBatch(in)
            : new SqlStep.Execute(MessageCodec.readStatement(in), MessageCodec.readIds(in));

    return new SqlStep.Checked(
        step,
        in.i32(),
        MessageCodec.readList(
            in,
            24,
            from -> new DrawnRange(MessageCodec.name(from), from.i64(), from.i32(), from.i64())));
  }

  static void write(ByteWriter out, StepResult.NeedsRanges needs) {
    out.u8(NEEDS_RANGES).i32(needs.counts().size());
    needs.counts().forEach((source, count) -> out.text(source).i32(count));
  }

  static StepResult readNeedsRanges(ByteReader in) throws RefusedException {
    Map<String, Integer> counts = new TreeMap<>();
    for (int i = in.count(8); i > 0; i--) {
      counts.put(MessageCodec.name(in), in.i32());
    }
    return new StepResult.NeedsRanges(counts);
  }

  static void write(ByteWriter out, StepResult.Wrote wrote) {
    MessageCodec.writeStepResult(out.u8(WROTE), wrote.result());
    out.bytes(wrote.rows());
  }

  static StepResult readWrote(ByteReader in) throws RefusedException {
    int kind = in.u8();
    if (kind == WROTE || kind == NEEDS_RANGES) {
      throw ValueCodec.malformed("A change has a result that no statement has");
    }
    StepResult result = MessageCodec.readStepResult(in, kind);
    return new StepResult.Wrote(result, in.bytes(Integer.MAX_VALUE));
  }
}
