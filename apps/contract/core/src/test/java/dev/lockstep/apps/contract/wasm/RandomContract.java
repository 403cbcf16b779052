package dev.lockstep.apps.contract.wasm;

import static dev.lockstep.apps.contract.Modules.number;

import dev.lockstep.apps.contract.Modules;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/**
 * A valid module of random code. Its {@code execute} returns the memory in which that works, with
 * the globals. A type is written as its code: 7f for i32, 7e for i64, and 40 for none.
 */
@NullMarked
final class RandomContract {
  private static final String I32 = "7f";
  private static final String I64 = "7e";
  private static final String NONE = "40";
  private static final int FIRST_FUNCTION = 8;
  private static final int FIRST_TYPE = 6;

  /** Each function takes an i32 and an i64. The last type equals the first. */
  private static final List<String> RESULTS = List.of(I32, I64, NONE, I32);

  /** The result holds 128 bytes from here, which lie on both sides of a page's end. */
  private static final int WINDOW = Memory.PAGE_BYTES - 64;

  private static final long[] EDGES = {
    0, 1, -1, 31, 32, 64, 65536, Integer.MIN_VALUE, Integer.MAX_VALUE, 1L << 32, Long.MIN_VALUE
  };

  private final Random random;

  /** What a branch to each open block carries, the innermost first. */
  private final List<String> labels = new ArrayList<>();

  private int function;
  private int size;

  private RandomContract(Random random) {
    this.random = random;
  }

  static byte[] of(Random random) {
    RandomContract code = new RandomContract(random);
    Modules module = new Modules(5).add(Modules.GLOBALS, "7f01 4105 0b", "7e01 4279 0b");
    for (int i = 0; i < RESULTS.size(); i++) {
      String result = RESULTS.get(i);
      module.add(Modules.TYPES, "60027f7e" + (result.equals(NONE) ? "00" : "01" + result));
      code.function = i;
      code.size = 0;
      // Locals alternate between the types. Many of them bring the stack to its limit sooner.
      String locals = "05 017f 017e 017f 017e" + (random.nextBoolean() ? "00" : "e807") + "7f";
      module.exporting("f" + i, FIRST_TYPE + i, locals + code.body(result, result));
    }
    return module
        .add(Modules.ELEMENTS, "00 41000b 04 08090a0b")
        .add(Modules.DATA, "00 41c0000b 0c c0ff0000 80000000 80000000")
        .executing(
            constant(I32, WINDOW)
                + "4103 4204 1008 2301 73 360200"
                + constant(I32, WINDOW)
                + "2302 370308 41c000 0f")
        .build();
  }

  private static String constant(String type, long value) {
    return type.equals(I32) ? "41" + number((int) value) : "42" + number(value);
  }

  private String opcode(int first, int last) {
    return "%02x".formatted(random.nextInt(first, last + 1));
  }

  private String any(String... choices) {
    return choices[random.nextInt(choices.length)];
  }

  private String rarely(Supplier<String> rare, Supplier<String> usual) {
    return (random.nextInt(25) == 0 ? rare : usual).get();
  }

  private String local(String type) {
    return number(2L * random.nextInt(3) + (type.equals(I32) ? 0 : 1));
  }

  private String body(String label, String result) {
    labels.add(0, label);
    StringBuilder code = new StringBuilder();
    for (int left = random.nextInt(labels.size() == 1 ? 12 : 4); left > 0; left--) {
      code.append(code(NONE));
    }
    code.append(code(result));
    labels.remove(0);
    return code.toString();
  }

  /** Instructions that leave one value of the type, or nothing. */
  private String code(String type) {
    if (++size > 300 || (!type.equals(NONE) && random.nextInt(3) == 0)) {
      return leaf(type);
    }
    return switch (random.nextInt(22)) {
      case 0 -> "02" + type + body(type, type) + "0b";
      case 1 -> "03" + type + body(NONE, type) + "0b";
      case 2 -> condition() + "04" + type + body(type, type) + "05" + body(type, type) + "0b";
      case 3 -> condition() + "0440" + body(NONE, NONE) + "0b" + leaf(type);
      case 4, 5 -> code(type) + conditionalBranch();
      case 6 -> rarely(this::exit, () -> "0240" + nested(this::branch) + "0b") + leaf(type);
      case 7 -> call(type);
      case 8 -> code(type) + code(NONE);
      case 9 -> rarely(() -> pile() + leaf(type), () -> deep(type));
      default -> type.equals(NONE) ? statement() : value(type);
    };
  }

  private String leaf(String type) {
    if (type.equals(NONE)) {
      return any("", "01");
    }
    return switch (random.nextInt(7)) {
      case 0 -> constant(type, EDGES[random.nextInt(EDGES.length)]);
      case 1 -> constant(type, random.nextLong() >> random.nextInt(64));
      case 2 -> type.equals(I32) ? "2301" : "2302";
      default -> "20" + local(type);
    };
  }

  /** The last kind counts its uses, so that most loops end. */
  private String condition() {
    return switch (random.nextInt(4)) {
      case 0 -> code(I32);
      case 1 -> code(I32) + "45";
      default -> "2301 4101 6a 2401 2301 4103 71" + any("", "45");
    };
  }

  private String nested(Supplier<String> inside) {
    labels.add(0, NONE);
    String code = inside.get();
    labels.remove(0);
    return code;
  }

  private String conditionalBranch() {
    int label = random.nextInt(labels.size());
    String carried = labels.get(label);
    return code(carried) + condition() + "0d" + number(label) + (carried.equals(NONE) ? "" : "1a");
  }

  private String branch() {
    int label = random.nextInt(labels.size());
    String carried = labels.get(label);
    String before = leaf(any(I32, NONE)) + code(carried);
    if (random.nextInt(3) == 0) {
      return before + "0c" + number(label);
    }
    List<String> alike =
        IntStream.range(0, labels.size())
            .filter(other -> labels.get(other).equals(carried))
            .mapToObj(Modules::number)
            .toList();
    int count = random.nextInt(4);
    return before
        + condition()
        + "0e"
        + number(count)
        + random
            .ints(count + 1, 0, alike.size())
            .mapToObj(alike::get)
            .collect(Collectors.joining());
  }

  private String exit() {
    return any("00", "4300000000 1a", code(RESULTS.get(function)) + "0f");
  }

  /** More operands at once than the compiler defers. */
  private String pile() {
    return IntStream.range(0, 20).mapToObj(i -> leaf(I32)).collect(Collectors.joining())
        + code(NONE)
        + "6b".repeat(19)
        + "2401";
  }

  /** Enough blocks to make branches dearer. */
  private String deep(String type) {
    int depth = random.nextInt(5) == 0 ? 33 : 1;
    IntStream.range(0, depth).forEach(i -> labels.add(0, type));
    String code = ("02" + type).repeat(depth) + code(type) + "0b".repeat(depth);
    labels.subList(0, depth).clear();
    return code;
  }

  private String call(String type) {
    int called = random.nextInt(RESULTS.size());
    if (called <= function && random.nextInt(6) > 0) {
      return "4100 1001 1a" + leaf(type);
    }
    String index = rarely(() -> code(I32), () -> constant(I32, called));
    String call =
        code(I32)
            + code(I64)
            + any(
                "10" + number(FIRST_FUNCTION + called),
                index + "11" + number(FIRST_TYPE + called % 3) + "00");
    String result = RESULTS.get(called);
    return result.equals(type) ? call : call + (result.equals(NONE) ? "" : "1a") + leaf(type);
  }

  private String address() {
    return rarely(
        () -> any(code(I32), constant(I32, 32 * Memory.PAGE_BYTES - random.nextInt(70))),
        () -> code(I32) + "413f 71" + constant(I32, WINDOW) + "6a");
  }

  private String offset() {
    return "00" + (random.nextInt(200) == 0 ? "ffffffff0f" : number(random.nextInt(56)));
  }

  private String statement() {
    String type = any(I32, I64);
    boolean isShort = type.equals(I32);
    return switch (random.nextInt(9)) {
      case 0, 1, 2 -> code(type) + "21" + local(type);
      case 3 -> code(type) + (isShort ? "2401" : "2402");
      case 4 -> code(type) + "1a";
      case 5 -> {
        String length = rarely(() -> code(I32), () -> constant(I32, any(20, 9_000)));
        yield address() + any(address() + length + "fc0a0000", code(I32) + length + "fc0b00");
      }
      default ->
          address()
              + code(type)
              + (isShort ? any("36", "3a", "3b") : any("37", "3c", "3d", "3e"))
              + offset();
    };
  }

  private int any(int small, int large) {
    return random.nextInt(random.nextBoolean() ? small : large);
  }

  private String value(String type) {
    boolean isShort = type.equals(I32);
    return switch (random.nextInt(12)) {
      case 0 -> code(type) + "22" + local(type);
      case 1 -> code(type) + code(type) + condition() + "1b";
      case 2 ->
          address()
              + (isShort ? any("28", opcode(0x2c, 0x2f)) : any("29", opcode(0x30, 0x35)))
              + offset();
      case 3 ->
          code(type)
              + (isShort
                  ? any("45", "67", "68", "69", "c0", "c1")
                  : any("79", "7a", "7b", "c2", "c3", "c4"));
      case 4 -> isShort ? code(I64) + any("50", "a7") : code(I32) + any("ac", "ad");
      case 5 -> code(I32) + code(I32) + opcode(0x46, 0x4f) + (isShort ? "" : "ac");
      case 6 -> code(I64) + code(I64) + opcode(0x51, 0x5a) + (isShort ? "" : "ad");
      case 7 -> rarely(() -> any("4101", code(I32)) + "4000", () -> "3f00") + (isShort ? "" : "ac");
      default -> {
        String nonZero = rarely(() -> "", () -> any("", isShort ? "4101 72" : "4201 84"));
        yield code(type)
            + code(type)
            + nonZero
            + (isShort ? opcode(0x6a, 0x78) : opcode(0x7c, 0x8a));
      }
    };
  }
}
