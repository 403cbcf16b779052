package dev.lockstep.apps.contract;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A module that cannot be a contract is refused when it is stored, with the reason. */
class ModuleLimitsTest {
  private final DirectContracts group = new DirectContracts(Map.of());
  private final ContractClient client = group.as(DirectContracts.DEPLOYER);

  private static byte[] sized(String before, byte[] content) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    out.writeBytes(hex(before));
    for (int shift = 0; shift < 21; shift += 7) {
      out.write(content.length >> shift & 0x7f | (shift < 14 ? 0x80 : 0));
    }
    out.writeBytes(content);
    return out.toByteArray();
  }

  private static byte[] hex(String digits) {
    return HexFormat.of().parseHex(digits.replace(" ", ""));
  }

  private void assertRefused(byte[] module, String reason) {
    Result result = client.store(module);
    assertThat(result.kind()).isEqualTo(Result.Kind.INVALID_MODULE);
    assertThat(result.text()).contains(reason);
  }

  @ParameterizedTest
  @CsvSource({
    "01, ffffffff0f, 4294967295 types",
    "01, 01 60 ffffffff07, parameters",
    "01, 01 60 00 02 7f7f, 2 results",
    "01, 01 60 01 7b 00, vectors",
    "01, 01 5f 00, not a function",
    "02, 01 03656e76 0178 00 00, imports env.x",
    "03, a19c01, 20001 functions",
    "04, 01 70 00 c513, 2501 table entries",
    "05, 01 00 8104, 513 pages",
    "05, 02 0001 0001, 2 memories",
    "05, 01 03 01 01, shared",
    "05, 01 00 01, does not export interface_version_8",
    "06, 01 7f 00 23 00 0b, not a constant",
    "09, 01 00 41000b ffffffff07, table entries",
    "0b, 01 00 41000b ffffffff07, ends too early",
    "0b, 01 01 00, passive",
    "0d, 00, section 13 is not allowed"
  })
  void sections(String id, String content, String reason) {
    assertRefused(sized("0061736d01000000" + id, hex(content)), reason);
  }

  @ParameterizedTest
  @CsvSource({
    "01 65 7f 0b, 101 locals",
    "02 64 7f 64 7e 0b, 200 locals",
    "00 fd 0c 0b, SIMD",
    "00 fe 00 0b, threads",
    "00 08 00 0b, exceptions",
    "00 12 00 0b, tail calls",
    "00 fb 00 0b, garbage collection",
    "00 fc 0f 00 0b, passive data or tables",
    "00 0c 01 0b, leaves its function",
    "00 0e ffff03, labels",
    "00 28 40 00 0b, alignment"
  })
  void functions(String body, String reason) {
    assertRefused(sized("0061736d010000000a", sized("01", hex(body))), reason);
  }

  @Test
  void whatWouldKeepTheParserBusy() {
    assertRefused(
        sized("0061736d010000000a", sized("01", hex("00" + "0240".repeat(1_000)))), "nested");
    assertRefused(
        sized("0061736d010000000a", sized("01", hex("00" + "03400b".repeat(10_000)))),
        "too complex");
    assertRefused("(module)".getBytes(StandardCharsets.UTF_8), "does not begin");
  }

  @ParameterizedTest
  @ValueSource(strings = {"0c00", "4101 0d00", "4100 0e0000"})
  void aBranchPaysForTheBlocksAroundIt(String branch) {
    String branches = ("0240" + branch + "0b").repeat(100);
    String open = "0240".repeat(960);
    String close = "0b".repeat(960);
    assertThat(gasOf(open + branches + close) - gasOf(branches + open + close)).isEqualTo(100 * 30);
  }

  /** Instantiates a module whose entry point runs these instructions, and then traps. */
  private long gasOf(String instructions) {
    ByteArrayOutputStream module = new ByteArrayOutputStream();
    module.writeBytes(
        sized("0061736d01000000 01", hex("04 600000 60017f017f 60017f00 60037f7f7f017f")));
    module.writeBytes(hex("03 05 0400010203  05 03 010001"));
    ByteArrayOutputStream exports = new ByteArrayOutputStream();
    List<String> names = List.of("interface_version_8", "allocate", "deallocate", "instantiate");
    exports.write(names.size());
    for (String name : names) {
      exports.writeBytes(sized("", name.getBytes(StandardCharsets.UTF_8)));
      exports.writeBytes(new byte[] {0, (byte) names.indexOf(name)});
    }
    module.writeBytes(sized("07", exports.toByteArray()));
    module.writeBytes(
        sized("0a", sized("04 02000b 040041100b 02000b", hex("00" + instructions + "000b"))));
    module.writeBytes(sized("0b", hex("01 00 41100b 08 00100000 00100000"))); // the region at 16
    Result stored = client.store(module.toByteArray());
    Result result = client.instantiate(stored.name(), "{}", ContractClient.MAX_GAS);
    assertThat(result.text()).as(stored.text()).isEqualTo("it executed an instruction that traps");
    return result.gas();
  }

  /** Whatever is stored can be called, and gives a result instead of an exception. */
  @Test
  void damagedModulesAreRefusedOrRun() {
    Random random = new Random(1);
    Set<Result.Kind> seen = new TreeSet<>();
    for (int i = 0; i < Integer.getInteger("contract.mutations", 400); i++) {
      byte[] module = DirectContracts.module(i % 2 == 0 ? "token" : "hostile");
      module[random.nextInt(module.length)] = (byte) random.nextInt(256);
      Result result = client.store(module);
      seen.add(
          (result.isOk() ? client.instantiate(result.name(), "{\"supply\":1}", 100_000) : result)
              .kind());
    }
    assertThat(seen).contains(Result.Kind.OK, Result.Kind.INVALID_MODULE, Result.Kind.TRAPPED);
  }
}
