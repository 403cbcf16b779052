package dev.lockstep.protocol.message;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.bytes.CodecLimits;
import dev.lockstep.protocol.bytes.DecodeException;
import dev.lockstep.protocol.message.Request.Kind;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Several commands in one request (RULES 40). */
class BundleTest {
  private static final byte[][] THREE = {{1, 2}, {}, {3}};

  private static Request request(Kind kind, Bytes operation, int commands) {
    return new Request(kind, new ClientId(0, 1), 7, 1, operation, commands, Bytes.EMPTY);
  }

  private static Request bundle(Kind kind, byte[][] commands) {
    return request(kind, Bundle.of(commands), commands.length);
  }

  private static Request received(Request sent) throws DecodeException {
    byte[] bytes = Codec.encode(new Message.ClientRequest(sent, -1));
    return ((Message.ClientRequest) Codec.decode(bytes, CodecLimits.DEFAULTS)).request();
  }

  @Test
  void commandsArriveAsTheyWereSent() throws DecodeException {
    Request request = received(bundle(Kind.ORDERED, THREE));
    assertThat(HexFormat.of().formatHex(request.operation().array()))
        .isEqualTo("000000020102" + "00000000" + "0000000103");
    assertThat(request.commands()).isEqualTo(3);
    assertThat(Bundle.commands(request.withSignature(Bytes.EMPTY))).isDeepEqualTo(THREE);
  }

  /** Else a peer could pass the one off as the other, under the client's signature. */
  @Test
  void theSameBytesAsOneCommandAreAnotherRequest() {
    Request bundle = bundle(Kind.ORDERED, THREE);
    assertThat(request(Kind.ORDERED, bundle.operation(), 1).digest()).isNotEqualTo(bundle.digest());
  }

  @Test
  void whatIsNoBundleIsNotTakenForOne() throws DecodeException {
    List<Request> wrong = new ArrayList<>();
    for (String hex :
        List.of(
            "",
            "00000000",
            "0000000000000000ff",
            "0000000000000002ff",
            "00000000ffffffff",
            "000000007fffffff")) {
      wrong.add(request(Kind.ORDERED, new Bytes(HexFormat.of().parseHex(hex)), 2));
    }
    wrong.add(bundle(Kind.ORDERED, new byte[Bundle.MOST + 1][0]));
    wrong.add(bundle(Kind.UNORDERED, new byte[Bundle.MOST_READS + 1][0]));
    List.of(Kind.OPEN, Kind.CLOSE, Kind.RECONFIGURE).forEach(k -> wrong.add(bundle(k, THREE)));
    for (Request each : wrong) {
      assertThatThrownBy(() -> received(each)).isInstanceOf(DecodeException.class);
    }
    assertThat(received(bundle(Kind.ORDERED, new byte[Bundle.MOST][0])).commands())
        .isEqualTo(Bundle.MOST);
  }

  @Test
  void aResultThatCannotBeSentTakesNoOtherWithIt() {
    byte[][] results = {{9}, {1}, new byte[100], null};
    Bytes result = Bundle.result(bundle(Kind.ORDERED, THREE), results, 1, 112);
    assertThat(Bundle.results(result, 3)).isDeepEqualTo(new byte[][] {{1}, null, {}});
    result = Bundle.result(bundle(Kind.ORDERED, THREE), results, 1, 113);
    assertThat(result.length()).isEqualTo(113);
    assertThat(Bundle.results(result, 2).length).as("more than were asked for").isZero();
  }

  @Test
  void readsEndWhereTheirResultsGetLongAndOrderedCommandsDoNot() {
    for (Kind kind : List.of(Kind.UNORDERED, Kind.ORDERED)) {
      List<byte[]> executed = new ArrayList<>();
      Bytes result =
          Bundle.execute(
              bundle(kind, THREE),
              command -> {
                executed.add(command);
                return Arrays.copyOf(command, Bundle.READ_BYTES / 2);
              },
              Integer.MAX_VALUE);
      assertThat(executed).hasSize(kind == Kind.ORDERED ? 3 : 2);
      assertThat(Bundle.results(result, 3).length).isEqualTo(executed.size());
    }
  }
}
