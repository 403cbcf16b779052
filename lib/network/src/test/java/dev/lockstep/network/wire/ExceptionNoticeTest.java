package dev.lockstep.network.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.lockstep.protocol.bytes.CodecLimits;
import dev.lockstep.protocol.bytes.DecodeException;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.message.Codec;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ExceptionNoticeTest {
  private static final Digest REQUEST = new Digest(1, 2, 3, 4);

  @Test
  void keepsItsBytesAndIsNoMessage() {
    ExceptionNotice notice = new ExceptionNotice(REQUEST, Map.of(0, "E", 255, "E"));
    byte[] frame = notice.encode();
    assertThat(HexFormat.of().formatHex(frame))
        .isEqualTo(
            "e1"
                + "%016x%016x%016x%016x".formatted(1, 2, 3, 4)
                + "0145"
                + "01"
                + "00".repeat(30)
                + "80");
    assertThat(ExceptionNotice.decode(frame)).isEqualTo(notice);
    assertThatThrownBy(() -> Codec.decode(frame, CodecLimits.DEFAULTS))
        .isInstanceOf(DecodeException.class);
  }

  @Test
  void fitsTheSmallestFrameLimitOfAClient() {
    Map<Integer, String> thrown = new HashMap<>();
    for (int i = 0; i < 256; i++) {
      thrown.put(i, "%0100d".formatted(i));
    }
    thrown.put(250, "Größe");
    byte[] frame = new ExceptionNotice(REQUEST, thrown).encode();
    assertThat(frame.length).isLessThanOrEqualTo(1024);
    assertThat(ExceptionNotice.decode(frame).thrown())
        .hasSize(256)
        .containsEntry(5, thrown.get(5))
        .containsEntry(6, "java.lang.Throwable");
  }

  @Test
  void refusesMalformedFrames() {
    byte[] frame = new ExceptionNotice(REQUEST, Map.of(0, "E")).encode();
    assertThat(ExceptionNotice.decode(Arrays.copyOf(frame, 20))).isNull();
    assertThat(ExceptionNotice.decode(Arrays.copyOf(frame, frame.length - 1))).isNull();
    assertThat(ExceptionNotice.decode(Arrays.copyOf(frame, frame.length + 33))).isNull();
    frame[34] = '\n';
    assertThat(ExceptionNotice.decode(frame)).isNull();
  }
}
