package dev.lockstep.protocol.view;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.bytes.CodecLimits;
import dev.lockstep.protocol.bytes.DecodeException;
import dev.lockstep.protocol.bytes.Decoder;
import dev.lockstep.protocol.bytes.Encoder;
import dev.lockstep.protocol.view.View.Managers;
import java.util.List;
import java.util.Random;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Test;

/** What is signed for a view is all of it, and only one sequence of bytes says it. */
class ViewBytesTest {
  private static Bytes bytes(Random random) {
    return Views.bytes(random);
  }

  private static byte[] encode(View view) {
    Encoder out = new Encoder();
    view.encodeTo(out);
    return out.toByteArray();
  }

  private static View decode(byte[] bytes) throws DecodeException {
    Decoder in = new Decoder(bytes, CodecLimits.DEFAULTS);
    View view = View.decode(in);
    in.end();
    return view;
  }

  @Property(tries = 300)
  void everyViewComesBackAsItWas(@ForAll long seed) throws DecodeException {
    View view = Views.any(new Random(seed));
    assertThat(decode(encode(view))).isEqualTo(view);
  }

  @Property(tries = 1000)
  void damagedBytesAreRefusedOrMeanAnotherView(@ForAll long seed) {
    Random random = new Random(seed);
    View view = Views.any(random);
    byte[] bytes = encode(view);
    bytes[random.nextInt(bytes.length)] ^= (byte) (1 << random.nextInt(8));
    try {
      View other = decode(bytes);
      assertThat(other).isNotEqualTo(view);
      assertThat(other.hash()).isNotEqualTo(view.hash());
      assertThat(encode(other)).isEqualTo(bytes);
    } catch (DecodeException e) {
      assertThat(e).hasMessageNotContaining("null");
    }
  }

  @Property(tries = 300)
  void aChangeComesBackAsItWas(@ForAll long seed) {
    Random random = new Random(seed);
    ViewChange change = ViewChange.of(Views.any(random)).withFaults(random.nextInt(3));
    change = random.nextBoolean() ? change : change.withLeader(random.nextInt(9));
    change = random.nextBoolean() ? change : change.withRevoked(bytes(random));
    ViewChange.Request request =
        new ViewChange.Request(
            change, List.of(new Signed(0, bytes(random))), List.of(new Signed(7, bytes(random))));
    assertThat(ViewChange.Request.decodeOrNull(request.encode())).isEqualTo(request);
  }

  @Test
  void otherBytesAreNoChange() {
    assertThat(ViewChange.Request.decodeOrNull(Bytes.EMPTY)).isNull();
    assertThat(ViewChange.Result.decodeOrNull(Bytes.EMPTY)).isNull();
    ViewChange.Result result = new ViewChange.Result("because", 3, 70);
    assertThat(ViewChange.Result.decodeOrNull(result.encode())).isEqualTo(result);
    assertThat(result.isDone()).isFalse();
  }

  @Test
  void refusesManagersThatCouldNeverAgree() {
    for (int needed : new int[] {-1, 0, 3}) {
      assertThatThrownBy(() -> new Managers(List.of(Bytes.EMPTY, Views.MANAGER), needed))
          .hasMessage(needed + " of 2 managers cannot change a group");
    }
    assertThatThrownBy(() -> new Managers(List.of(Views.MANAGER, Views.MANAGER), 2))
        .hasMessage("2 of 2 managers cannot change a group");
  }
}
