package dev.lockstep.protocol.record;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.bytes.CodecLimits;
import dev.lockstep.protocol.bytes.DecodeException;
import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.protocol.message.RandomValues;
import dev.lockstep.protocol.message.Request;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Test;

/** Fuzzing and golden bytes of records are tested together with those of messages. */
class RecordCodecTest {
  @Property
  void everyRecordComesBackAsItWas(@ForAll long seed) throws DecodeException {
    for (Record record : new RandomValues(seed).records()) {
      byte[] bytes = RandomValues.encode(record);
      Record decoded = RecordCodec.decode(bytes, CodecLimits.DEFAULTS);
      assertThat(decoded).isEqualTo(record);
      assertThat(RandomValues.encode(decoded)).isEqualTo(bytes);
    }
  }

  @Test
  void longOperationsAreNotCopiedAndStandInTheirPlaces() throws DecodeException {
    RandomValues values = new RandomValues(1);
    List<Request> bodies = new ArrayList<>();
    for (int length : new int[] {4096, 3, 511, 512, 70_000, 0, 600}) {
      byte[] operation = new byte[length];
      new Random(length).nextBytes(operation);
      bodies.add(
          new Request(
              Request.Kind.ORDERED,
              new ClientId(1, 2),
              3,
              length,
              new Bytes(operation),
              values.bytes()));
    }
    Record wrote = new Record.Wrote(5, 6, values.batch(), bodies);
    Record decided = new Record.Decided(values.batch(), values.certificate(), bodies);

    for (Record record : List.of(wrote, decided)) {
      assertThat(RecordCodec.decode(RandomValues.encode(record), CodecLimits.DEFAULTS))
          .isEqualTo(record);
      assertThat(RecordCodec.parts(record))
          .anySatisfy(part -> assertThat(part).isSameAs(bodies.get(4).operation().array()));
    }
  }

  @Test
  void everyTypeOfRecordHasACodec() {
    Set<Class<?>> tested = new HashSet<>();
    new RandomValues(0).records().forEach(record -> tested.add(record.getClass()));
    assertThat(tested).isEqualTo(Set.of(Record.class.getPermittedSubclasses()));
  }

  @Test
  void refusesWhatIsNotCanonical() {
    byte[] bytes = RandomValues.encode(new Record.Promised(7));
    refuses(Arrays.copyOf(bytes, bytes.length - 1), "8 more bytes wanted, only 7 left");
    refuses(Arrays.copyOf(bytes, bytes.length + 1), "1 bytes too many");
    byte[] later = bytes.clone();
    later[0] = 2;
    refuses(later, "version 2, not 1");
    byte[] unknown = bytes.clone();
    unknown[1] = 71;
    refuses(unknown, "unknown type of record 71");
  }

  private static void refuses(byte[] bytes, String reason) {
    assertThatThrownBy(() -> RecordCodec.decode(bytes, CodecLimits.DEFAULTS))
        .isInstanceOf(DecodeException.class)
        .hasMessageStartingWith(reason);
  }
}
