package dev.lockstep.typed;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.api.ClientIdentity;
import java.io.ByteArrayOutputStream;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Stream;
import java.util.zip.CRC32;
import org.junit.jupiter.api.Test;

/**
 * Logs replay only if every input gets the verdict that release 0.5 gave it. The checksum is what
 * this class computes with the classes of that release. To find a difference, print the lines with
 * both.
 */
class ReleasedVerdictsTest {
  enum Size {
    S,
    @Since(2)
    XL
  }

  record Guarded(int n) {
    Guarded {
      if (n == 1) {
        throw new IllegalArgumentException();
      } else if (n == 2) {
        throw new RefusedException("two", "not two");
      } else if (n == 0) {
        throw new ArithmeticException();
      }
    }
  }

  record Key(String text, int n, long big, LocalDate day, Instant at, ClientIdentity who) {}

  record Any(
      Optional<String> s,
      Optional<Boolean> b,
      Optional<BigDecimal> d,
      Optional<byte[]> raw,
      Optional<Duration> span,
      Optional<UUID> id,
      Optional<Size> size,
      Optional<Key> key,
      Optional<List<Guarded>> g,
      Optional<Map<String, List<Optional<Long>>>> m,
      @Since(2) int later) {}

  private record Sample(Codec codec, String json) {
    Sample(Class<?> type, String json) {
      this(Codecs.of(type, ""), json);
    }
  }

  private static final KeyCodec KEYS = KeyCodec.of(Key.class, "");

  private static final List<Sample> SAMPLES =
      List.of(
          new Sample(Any.class, "{\"s\":\"a\\u00e9\\n\\\"é😀\\ud83d\\ude00\",\"b\":true}"),
          new Sample(Any.class, "{ \"d\" : -10.50 , \"later\":3,\"size\":\"XL\"}"),
          new Sample(Any.class, "{\"g\":[{\"n\":10},{\"n\":21}],\"b\":false}"),
          new Sample(Any.class, "{\"m\":{\"b\":[1,null],\"a\":[],\"\\u0061b\":[-0]},\"s\":null}"),
          new Sample(Any.class, "{\"raw\":\"AP8=\",\"span\":\"PT1H\",\"x\":{\"y\":[1e5,{}]}}"),
          new Sample(Any.class, "{\"id\":\"0000000A-0000-0000-8000-000000000001\"}"),
          new Sample(Any.class, "{\"s\":" + "[".repeat(31) + "]".repeat(31) + "}"),
          new Sample(
              Key.class,
              "{\"at\":\"2030-01-31T13:00:00.5+01:00\",\"big\":-9,\"day\":\"2030-01-31\",\"n\":7,"
                  + "\"text\":\"é\",\"who\":\"cab-cd\"}"),
          new Sample(Guarded.class, "{\"n\":12}"),
          new Sample(String.class, "\"\\u0041\""),
          new Sample(Long.class, "10"),
          new Sample(Boolean.class, "true"),
          new Sample(new ContainerCodec.OfOptional(Codecs.of(Size.class, "")), "null"));

  private static final List<byte[]> PIECES =
      Stream.concat(
              Stream.of(
                      ("{~}~[~]~[[~,~:~\"~\\~\\u~\\ud800~/~'~#~ ~\t~\n~\r~\f~\0~\177~0~1~2~-~+~.~e~E"
                              + "~x~null~true~NaN~İ~é~😀~\ufeff~\ufffd~\u00a0~\u2028~\"n\":1,~\"s\":\"\",")
                          .split("~"))
                  .map(piece -> piece.getBytes(UTF_8)),
              Stream.of("80", "c080", "e282", "eda080", "f4908080", "feff", "fffe")
                  .map(HexFormat.of()::parseHex))
          .toList();

  private static byte[] mutated(byte[] json, Random random) {
    int at = random.nextInt(json.length + 1);
    int end = random.nextInt(30) == 0 ? json.length : Math.min(json.length, at + random.nextInt(3));
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    out.write(json, 0, at);
    if (random.nextInt(4) > 0) {
      out.writeBytes(PIECES.get(random.nextInt(PIECES.size())));
    }
    out.write(json, end, json.length - end);
    return out.toByteArray();
  }

  private static String verdict(Codec codec, byte[] command, int version) {
    try {
      Object value = CanonicalJson.read(command, 2, codec, version);
      return new String(CanonicalJson.write("ok ", codec, value, version), UTF_8)
          + (value instanceof Key ? hex(KEYS.encode(new byte[1], value)) : "");
    } catch (Mismatch e) {
      return e.sentence("it");
    } catch (RefusedException | ArithmeticException e) {
      return e.getClass().getSimpleName();
    }
  }

  private static String hex(byte[] bytes) {
    return HexFormat.of().formatHex(bytes);
  }

  static void verdicts(int rounds, Consumer<String> lines) {
    Random random = new Random(1);
    lines.accept(KEYS.shape());
    for (Sample sample : SAMPLES) {
      List<String> shape = new ArrayList<>();
      sample.codec.describe("", 2, shape);
      lines.accept(shape + sample.codec.schema(2));
      List<byte[]> inputs = new ArrayList<>();
      inputs.add(sample.json.getBytes(StandardCharsets.UTF_16));
      inputs.add(sample.json.getBytes(StandardCharsets.UTF_16LE));
      inputs.add(("\ufeff" + sample.json).getBytes(UTF_8));
      for (int round = 0; round < rounds; round++) {
        byte[] json = sample.json.getBytes(UTF_8);
        for (int left = random.nextInt(3); left >= 0; left--) {
          json = mutated(json, random);
        }
        inputs.add(json);
      }
      for (byte[] json : inputs) {
        byte[] command = TypedCalls.command("m", json);
        lines.accept(
            String.join(
                " | ",
                hex(json),
                verdict(sample.codec, command, 1),
                verdict(sample.codec, command, 2),
                verdict(sample.codec, command, Codec.CLIENT),
                hex(TypedCalls.normalForm(command))));
      }
    }
  }

  @Test
  void damagedInputsGetTheVerdictsOfTheRelease() {
    CRC32 sum = new CRC32();
    verdicts(1000, line -> sum.update(line.getBytes(UTF_8)));
    assertThat(sum.getValue()).isEqualTo(3_219_841_406L);
  }
}
