package dev.lockstep.apps.contract;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/**
 * Builds a small contract from hex digits. Functions 0 to 3 are {@code db_write}, {@code
 * query_chain}, {@code db_scan} and {@code db_next_value}. The region at 16 holds an empty
 * response.
 */
@NullMarked
public final class Modules {
  public static final int TYPES = 1;
  public static final int GLOBALS = 6;
  public static final int EXPORTS = 7;
  public static final int ELEMENTS = 9;
  public static final int DATA = 11;

  /** The type of a function without parameters or result. */
  public static final int PLAIN = 0;

  /** The type of a function that takes a number. */
  public static final int TAKING = 1;

  private static final int START = 8;
  private static final int ONE_REGION = 2;
  private static final int TWO_REGIONS = 3;
  private static final int THREE_REGIONS = 4;

  private final Map<Integer, List<String>> sections = new TreeMap<>();
  private int functions = 4;

  public Modules() {
    this(1);
  }

  public Modules(int tableEntries) {
    add(TYPES, "600000", "60017f00", "60017f017f", "60027f7f017f", "60037f7f7f017f", "60027f7f00");
    add(2, name("env") + name("db_write") + "0005", name("env") + name("query_chain") + "0002");
    add(2, name("env") + name("db_scan") + "0004", name("env") + name("db_next_value") + "0002");
    add(4, "7000" + number(tableEntries)).add(5, "0020").add(GLOBALS, "7f01 418008 0b");
    add(DATA, "00 41100b 15 1c000000 09000000 09000000" + text("{\"ok\":{}}"));
    exporting("interface_version_8", PLAIN, "00").exporting("deallocate", TAKING, "00");
    // Puts a region at global 0, its bytes behind it, and moves the global on.
    exporting(
        "allocate",
        ONE_REGION,
        "00 2300 2300 410c6a 360200  2300 2000 360204  2300  2300 2000 6a 410c6a 2400");
    exporting("instantiate", THREE_REGIONS, "00 4110");
  }

  /** Its {@code migrate} stores the answer of {@code query_chain} under the message. */
  static byte[] askingInMigrate() {
    return new Modules().exporting("migrate", TWO_REGIONS, "00 2001 2001 1001 1000 4110").build();
  }

  public Modules add(int section, String... entries) {
    sections.computeIfAbsent(section, id -> new ArrayList<>()).addAll(List.of(entries));
    return this;
  }

  /** The first function that a test adds has the index 8. The body starts with its locals. */
  public Modules exporting(String name, int type, String body) {
    add(3, number(type)).add(10, sized(body + "0b"));
    return add(EXPORTS, name(name) + "00" + number(functions++));
  }

  public Modules executing(String instructions) {
    return exporting("execute", THREE_REGIONS, "00" + instructions + "4110");
  }

  Modules answering(String instructions) {
    return exporting("query", TWO_REGIONS, "00" + instructions + "4110");
  }

  public Modules starting(int function) {
    return add(START, number(function));
  }

  public byte[] build() {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    out.writeBytes(HexFormat.of().parseHex("0061736d01000000"));
    sections.forEach((id, entries) -> {
      out.write(id);
      String count = id == START ? "" : number(entries.size());
      out.writeBytes(HexFormat.of().parseHex(sized(count + String.join("", entries))));
    });
    return out.toByteArray();
  }

  /** With its sign. If it is not negative, this form is also valid without one. */
  public static String number(long value) {
    return value >= -64 && value < 64
        ? HexFormat.of().toHexDigits((byte) (value & 0x7f))
        : HexFormat.of().toHexDigits((byte) (value | 0x80)) + number(value >> 7);
  }

  public static String name(String name) {
    return sized(text(name));
  }

  private static String text(String text) {
    return HexFormat.of().formatHex(text.getBytes(UTF_8));
  }

  private static String sized(String digits) {
    String compact = digits.replace(" ", "");
    return number(compact.length() / 2) + compact;
  }
}
