package dev.lockstep.apps.contract.wasm;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/**
 * Checks the limits of a module before Endive's parser sees it, because that allocates whatever a
 * count declares. A signature is written like {@code ii:l}, with {@link ModuleInput#valueType}'s
 * letters.
 */
@NullMarked
final class ModuleCheck {
  static final int MAX_PAGES = 512;

  private static final byte[] HEADER = {0, 'a', 's', 'm', 1, 0, 0, 0};
  private static final int MAX_FUNCTIONS = 20_000;
  private static final int MAX_TABLE_ENTRIES = 2_500;
  private static final int MAX_PARAMETERS = 100;
  private static final int MAX_NAME_BYTES = 256;
  private static final Pattern MIGRATE_VERSION =
      Pattern.compile("\\x12cw_migrate_version([0-9]{1,18})");

  /** Of imports, and before version 3 also of types, globals, exports and segments. */
  private static final int MAX_OF_A_KIND = 1_000;

  /** The sections that may follow each other; 12 is the count of data segments. */
  private static final List<Integer> ORDER = List.of(1, 2, 3, 4, 5, 6, 7, 8, 9, 12, 10, 11);

  private static final List<Map.Entry<String, String>> REQUIRED =
      List.of(
          Map.entry("interface_version_8", ":"),
          Map.entry("allocate", "i:i"),
          Map.entry("deallocate", "i:"),
          Map.entry("instantiate", "iii:i"));
  private static final List<Map.Entry<String, String>> OPTIONAL =
      List.of(Map.entry("execute", "iii:i"), Map.entry("query", "ii:i"));

  private final List<String> types = new ArrayList<>();
  private final List<String> functions = new ArrayList<>();
  private final Map<String, String> exported = new HashMap<>();
  private boolean hasMemory;

  private final Rules rules;
  private final LocalsLimit locals;
  private final int mostOfAKind;
  private final int mostNameBytes;

  private ModuleCheck(Rules rules, LocalsLimit locals) {
    this.rules = rules;
    mostOfAKind = rules.orModuleSize(MAX_OF_A_KIND);
    mostNameBytes = rules.orModuleSize(MAX_NAME_BYTES);
    this.locals = locals;
  }

  /** Returns the module without its custom sections, which hold only names and the like. */
  static byte[] checked(byte[] code, Rules rules, LocalsLimit locals)
      throws InvalidModuleException {
    if (code.length < HEADER.length
        || !Arrays.equals(code, 0, HEADER.length, HEADER, 0, HEADER.length)) {
      throw new InvalidModuleException("it does not begin as a binary WebAssembly module does");
    }
    ModuleCheck check = new ModuleCheck(rules, locals);
    ByteArrayOutputStream kept = new ByteArrayOutputStream(code.length);
    kept.writeBytes(HEADER);
    ModuleInput in = new ModuleInput(code, HEADER.length, code.length);
    for (int last = -1; in.hasMore(); ) {
      int start = in.position();
      int id = in.u8();
      ModuleInput section = in.part();
      if (id != 0) {
        if (ORDER.indexOf(id) <= last) {
          throw section.refuse("its section %d is not allowed, or is out of order", id);
        }
        last = ORDER.indexOf(id);
        check.section(id, section);
        section.end();
        kept.write(code, start, in.position() - start);
      }
    }
    check.requireInterface();
    return kept.toByteArray();
  }

  /**
   * The number that CosmWasm's {@code #[migrate_version]} puts into a custom section of a checked
   * module.
   */
  static OptionalLong migrateVersion(byte[] code) throws InvalidModuleException {
    ModuleInput in = new ModuleInput(code, HEADER.length, code.length);
    while (in.hasMore()) {
      int id = in.u8();
      int from = in.part().position();
      Matcher found =
          MIGRATE_VERSION.matcher(
              id == 0
                  ? new String(code, from, in.position() - from, StandardCharsets.ISO_8859_1)
                  : "");
      if (found.matches()) {
        return OptionalLong.of(Long.parseLong(found.group(1)));
      }
    }
    return OptionalLong.empty();
  }

  @FunctionalInterface
  private interface Entry {
    void check(ModuleInput in) throws InvalidModuleException;
  }

  private static void each(ModuleInput in, int most, String things, Entry entry)
      throws InvalidModuleException {
    for (int left = in.count(most, things); left > 0; left--) {
      entry.check(in);
    }
  }

  private void section(int id, ModuleInput in) throws InvalidModuleException {
    switch (id) {
      case 1 -> each(in, mostOfAKind, "types", this::type);
      case 2 -> each(in, MAX_OF_A_KIND, "imports", this::imported);
      case 3 -> each(in, MAX_FUNCTIONS, "functions", entry -> functions.add(at(types, entry)));
      case 4 -> each(in, 1, "tables", ModuleCheck::table);
      case 5 -> each(in, 1, "memories", this::memory);
      case 6 -> each(in, mostOfAKind, "globals", ModuleCheck::global);
      case 7 -> each(in, mostOfAKind, "exports", this::export);
      case 9 -> elements(in);
      case 10 -> {
        CodeCheck code = new CodeCheck(rules, locals);
        each(in, MAX_FUNCTIONS, "functions", entry -> code.function(entry.part()));
      }
      case 11 -> each(in, mostOfAKind, "data segments", ModuleCheck::data);
      default -> in.u32(); // the start function, or the count of data segments
    }
  }

  private static String at(List<String> list, ModuleInput in) throws InvalidModuleException {
    long index = in.u32();
    if (index >= list.size()) {
      throw in.refuse("it names a type or function that it does not have");
    }
    return list.get((int) index);
  }

  private void type(ModuleInput in) throws InvalidModuleException {
    if (in.u8() != 0x60) {
      throw in.refuse("it has a type that is not a function");
    }
    StringBuilder signature = new StringBuilder();
    each(in, MAX_PARAMETERS, "parameters", entry -> signature.append(entry.valueType()));
    signature.append(':');
    each(in, 1, "results of a function", entry -> signature.append(entry.valueType()));
    types.add(signature.toString());
  }

  private void imported(ModuleInput in) throws InvalidModuleException {
    String module = in.name(MAX_NAME_BYTES);
    String name = in.name(MAX_NAME_BYTES);
    if (!module.equals(Host.MODULE) || !Host.SIGNATURES.containsKey(name) || in.u8() != 0) {
      throw in.refuse("it imports %s.%s, which CosmWasm does not have", module, name);
    }
    String signature = at(types, in);
    if (!signature.equals(Host.SIGNATURES.get(name))) {
      throw in.refuse("it imports %s with another signature than CosmWasm's", name);
    }
    functions.add(signature);
  }

  private static void table(ModuleInput in) throws InvalidModuleException {
    if (in.u8() != 0x70) {
      throw in.refuse("its table does not hold functions");
    }
    limits(in, MAX_TABLE_ENTRIES, "table entries");
  }

  private void memory(ModuleInput in) throws InvalidModuleException {
    limits(in, MAX_PAGES, "pages of memory");
    hasMemory = true;
  }

  private static void limits(ModuleInput in, int most, String things)
      throws InvalidModuleException {
    int flags = in.u8();
    if (flags > 1) {
      throw in.refuse("its memory or table is shared, or has 64-bit addresses");
    }
    in.count(most, things);
    if (flags == 1) {
      in.u32();
    }
  }

  private static void global(ModuleInput in) throws InvalidModuleException {
    in.valueType();
    in.u8();
    CodeCheck.constantExpression(in);
  }

  private void export(ModuleInput in) throws InvalidModuleException {
    String name = in.name(mostNameBytes);
    if (in.u8() == 0) {
      exported.put(name, at(functions, in));
    } else {
      in.u32();
      exported.put(name, "no function");
    }
  }

  private void elements(ModuleInput in) throws InvalidModuleException {
    int entries = 0;
    for (int left = in.count(mostOfAKind, "element segments"); left > 0; left--) {
      activeSegment(in);
      for (int each = in.count(MAX_TABLE_ENTRIES, "table entries"); each > 0; each--) {
        in.u32();
        if (++entries > MAX_TABLE_ENTRIES) {
          throw in.refuse("it has more than %d table entries", MAX_TABLE_ENTRIES);
        }
      }
    }
  }

  private static void data(ModuleInput in) throws InvalidModuleException {
    activeSegment(in);
    in.part();
  }

  private static void activeSegment(ModuleInput in) throws InvalidModuleException {
    if (in.u32() != 0) {
      throw in.refuse("it has a passive or declared segment");
    }
    CodeCheck.constantExpression(in);
  }

  private void requireInterface() throws InvalidModuleException {
    if (!hasMemory) {
      throw new InvalidModuleException("it has no memory");
    }
    for (Map.Entry<String, String> needed : REQUIRED) {
      if (!exported.containsKey(needed.getKey())) {
        throw new InvalidModuleException("it does not export " + needed.getKey());
      }
      requireSignature(needed);
    }
    for (Map.Entry<String, String> optional : OPTIONAL) {
      requireSignature(optional);
    }
  }

  private void requireSignature(Map.Entry<String, String> export) throws InvalidModuleException {
    if (!exported.getOrDefault(export.getKey(), export.getValue()).equals(export.getValue())) {
      throw new InvalidModuleException(
          "it exports " + export.getKey() + " with another signature than CosmWasm's");
    }
  }
}
