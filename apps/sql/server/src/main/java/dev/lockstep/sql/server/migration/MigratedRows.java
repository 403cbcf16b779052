package dev.lockstep.sql.server.migration;

import dev.lockstep.sql.server.EarlierDatabase;
import dev.lockstep.sql.server.checkpoint.Dump;
import dev.lockstep.sql.server.engine.Engine;
import dev.lockstep.sql.server.engine.EngineTransaction;
import dev.lockstep.sql.server.engine.TableInfo;
import dev.lockstep.sql.server.state.Database;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The rows of an {@link EarlierDatabase} in a file, from which they are loaded and then compared.
 */
@NullMarked
final class MigratedRows {
  private static final int NULL = -1;

  private final List<EarlierDatabase.Table> tables;
  private final Path file;

  /**
   * Sums of hashes, which do not depend on the order of rows: one for each column, and one of whole
   * rows.
   */
  private record Sums(BigInteger[] sums) {
    Sums(int columns) {
      this(Collections.nCopies(columns + 1, BigInteger.ZERO).toArray(BigInteger[]::new));
    }

    void add(@Nullable Object[] row) {
      MessageDigest whole = Dump.sha256();
      for (int i = 0; i < row.length; i++) {
        String text = row[i] instanceof byte[] bytes ? hex(bytes) : (String) row[i];
        byte[] hash = Dump.sha256().digest(text == null ? new byte[1] : units(text));
        whole.update(hash);
        sums[i] = sums[i].add(new BigInteger(hash));
      }
      sums[row.length] = sums[row.length].add(new BigInteger(whole.digest()));
    }
  }

  private MigratedRows(List<EarlierDatabase.Table> tables, Path file) {
    this.tables = tables;
    this.file = file;
  }

  static MigratedRows copy(List<EarlierDatabase.Table> tables, Path file)
      throws IOException, SQLException {
    try (DataOutputStream out =
        new DataOutputStream(new BufferedOutputStream(Files.newOutputStream(file)))) {
      for (EarlierDatabase.Table table : tables) {
        table.rows().forEach(row -> write(out, row));
        out.writeBoolean(false);
      }
    }
    return new MigratedRows(tables, file);
  }

  private static void write(DataOutputStream out, @Nullable Object[] row) throws SQLException {
    try {
      out.writeBoolean(true);
      for (Object value : row) {
        byte[] units =
            value == null
                ? new byte[0]
                : units(value instanceof byte[] bytes ? hex(bytes) : (String) value);
        out.writeInt(value == null ? NULL : units.length);
        out.write(units);
      }
    } catch (IOException e) {
      throw new SQLException("the rows cannot be written to a file: " + e.getMessage(), "58030", e);
    }
  }

  /** Unlike a charset, this keeps half a pair of surrogates, which H2 stores. */
  private static byte[] units(String text) {
    ByteBuffer units = ByteBuffer.allocate(Character.BYTES * text.length());
    units.asCharBuffer().put(text);
    return units.array();
  }

  private static String hex(byte[] bytes) {
    return "\\x" + HexFormat.of().formatHex(bytes);
  }

  /** UTF-8, in which half a pair of surrogates has the three bytes of any other such character. */
  private static byte[] bytesOf(String text) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    text.codePoints()
        .forEach(point ->
            bytes.writeBytes(
                Character.getType(point) == Character.SURROGATE
                    ? new byte[] {
                      (byte) 0xED,
                      (byte) (0x80 | (point >> 6 & 0x3F)),
                      (byte) (0x80 | (point & 0x3F))
                    }
                    : Character.toString(point).getBytes(StandardCharsets.UTF_8)));
    return bytes.toByteArray();
  }

  /** Fills the empty tables, and returns by table what is not as it was. */
  Map<String, String> load(Database database) throws IOException, SQLException {
    Map<String, String> reasons = new TreeMap<>();
    tables.forEach(
        table -> missing(database, table).ifPresent(why -> reasons.put(table.title(), why)));
    if (!reasons.isEmpty()) {
      return reasons;
    }
    List<Sums> before = new ArrayList<>();
    try (Engine.Loader loader = database.engine().loader();
        DataInputStream in =
            new DataInputStream(new BufferedInputStream(Files.newInputStream(file)))) {
      for (EarlierDatabase.Table table : tables) {
        before.add(load(table, target(database, table), in, loader));
      }
      loader.finish();
    }
    EngineTransaction reader = database.begin("", Engine.Patience.LONG);
    try {
      for (int i = 0; i < tables.size(); i++) {
        EarlierDatabase.Table table = tables.get(i);
        difference(target(database, table), before.get(i), reader)
            .ifPresent(why -> reasons.put(table.title(), why));
      }
    } finally {
      reader.rollback();
    }
    return reasons;
  }

  private static Optional<String> missing(Database database, EarlierDatabase.Table table) {

    TableInfo made = database.findOrNull(table.schema(), table.name());
    return made == null
        ? Optional.of("its replacement must make it, because no row is left behind")
        : table.columns().stream()
            .filter(column ->
                made.columns().stream().noneMatch(each -> each.name().equals(column.name())))
            .map(column -> "its replacement lacks the column " + column.name())
            .findFirst();
  }

  /** The new table with the columns of the earlier one, in their order. */
  private static TableInfo target(Database database, EarlierDatabase.Table table) {
    TableInfo made = Objects.requireNonNull(database.findOrNull(table.schema(), table.name()));
    return new TableInfo(
        made.schema(),
        made.name(),
        table.columns().stream()
            .flatMap(
                column -> made.columns().stream().filter(each -> each.name().equals(column.name())))
            .toList(),
        List.of());
  }

  private static Sums load(
      EarlierDatabase.Table table, TableInfo target, DataInputStream in, Engine.Loader loader)
      throws IOException, SQLException {
    int columns = table.columns().size();
    Sums sums = new Sums(columns);
    while (in.readBoolean()) {
      @Nullable Object[] row = new Object[columns];
      for (int i = 0; i < columns; i++) {
        int length = in.readInt();
        if (length != NULL) {
          String text = ByteBuffer.wrap(in.readNBytes(length)).asCharBuffer().toString();
          boolean becomesBinary =
              !table.columns().get(i).isBinary()
                  && target.columns().get(i).typeName().equals("bytea");
          row[i] = becomesBinary ? bytesOf(text) : text;
        }
      }
      sums.add(row);
      loader.add(
          target,
          IntStream.range(0, columns)
              .filter(i -> !target.columns().get(i).computed())
              .mapToObj(i -> row[i])
              .toArray());
    }
    return sums;
  }

  /** It also reads generated columns, which shows whether their expressions still mean the same. */
  private static Optional<String> difference(TableInfo table, Sums before, EngineTransaction reader)
      throws SQLException {
    List<TableInfo.Column> columns =
        table.columns().stream()
            .map(each ->
                new TableInfo.Column(each.name(), each.typeName(), null, false, false, false))
            .toList();
    Sums after = new Sums(columns.size());
    reader.forEachRow(new TableInfo(table.schema(), table.name(), columns, List.of()), after::add);
    List<String> changed =
        IntStream.range(0, columns.size())
            .filter(i -> !before.sums[i].equals(after.sums[i]))
            .mapToObj(i -> columns.get(i).name() + " " + columns.get(i).typeName())
            .toList();
    return Arrays.equals(before.sums, after.sums)
        ? Optional.empty()
        : Optional.of(
            "PostgreSQL would hold other values in %s; text or bytea holds any value"
                .formatted(changed.isEmpty() ? "its rows" : String.join(", ", changed)));
  }
}
