package dev.lockstep.sql.tests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.math.BigDecimal;
import java.sql.Array;
import java.sql.Connection;
import java.sql.Date;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.sql.Statement;
import java.sql.Time;
import java.sql.Timestamp;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Calendar;
import java.util.List;
import java.util.SimpleTimeZone;
import java.util.TimeZone;
import java.util.UUID;
import javax.sql.rowset.serial.SerialBlob;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;
import org.postgresql.util.PGobject;

/** Makes the same JDBC calls on the engine's own driver and on Lockstep's, in Berlin's zone. */
@Timeout(180)
@Tag("integration")
@EnabledIf("dev.lockstep.sql.server.engine.PostgresServer#isInstalled")
class DriverValuesTest {
  private static final TimeZone ORIGINAL = TimeZone.getDefault();
  private static final Timestamp NOON = Timestamp.from(Instant.parse("2024-06-01T12:00:00.123Z"));
  private static final Calendar TOKYO = Calendar.getInstance(TimeZone.getTimeZone("Asia/Tokyo"));

  private static final String AN_ID = "cast('01234567-89ab-cdef-0123-456789abcdef' as uuid)";

  private static Connection plain;
  private static Connection lockstep;

  private final SoftAssertions softly = new SoftAssertions();

  private interface Setter {
    void set(PreparedStatement statement) throws Exception;
  }

  private interface Getter {
    Object get(ResultSet row) throws SQLException;
  }

  @BeforeAll
  static void connect() throws Exception {
    TimeZone.setDefault(TimeZone.getTimeZone("Europe/Berlin"));
    lockstep = DriverManager.getConnection(Clusters.sharedUrl());
    plain = DriverManager.getConnection(Clusters.plainUrl());
    execute(plain, "set time zone 'Europe/Berlin'");
    both(
        "create table times (id int primary key, zoned timestamp with time zone,"
            + " unzoned timestamp, day_ date, clock time(3), zoned_clock time(3) with time zone)");
  }

  @AfterAll
  static void disconnect() throws SQLException {
    TimeZone.setDefault(ORIGINAL);
    both("drop table times");
    plain.close();
    lockstep.close();
  }

  @AfterEach
  void report() {
    softly.assertAll();
  }

  private static void execute(Connection connection, String sql) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      statement.execute(sql);
    }
  }

  private static void both(String sql) throws SQLException {
    execute(plain, sql);
    execute(lockstep, sql);
  }

  private static String shown(Object value) throws SQLException {
    if (value instanceof Array array) {
      return array.getBaseTypeName() + " " + array.getBaseType() + " " + shown(array.getArray());
    } else if (value instanceof Object[] elements) {
      List<String> each = new ArrayList<>();
      for (Object element : elements) {
        each.add(shown(element));
      }
      return value.getClass().getSimpleName() + each;
    } else if (value instanceof java.util.Date date) {
      return value.getClass().getSimpleName() + " " + date.getTime();
    }
    return value instanceof byte[] bytes ? Arrays.toString(bytes) : String.valueOf(value);
  }

  private static List<String> run(
      Connection connection, String sql, Setter setter, Getter... getters) throws Exception {
    List<String> seen = new ArrayList<>();
    try (PreparedStatement statement = connection.prepareStatement(sql)) {
      setter.set(statement);
      ResultSet rows = statement.execute() ? statement.getResultSet() : null;
      while (rows != null && rows.next()) {
        for (Getter getter : getters) {
          seen.add(shown(getter.get(rows)));
        }
      }
    }
    return seen;
  }

  private void same(String sql, Setter setter, Getter... getters) throws Exception {
    List<String> expected = run(plain, sql, setter, getters);
    softly
        .assertThatCode(() -> assertThat(run(lockstep, sql, setter, getters)).isEqualTo(expected))
        .as(sql)
        .doesNotThrowAnyException();
  }

  private void sameValue(String expression, Getter... getters) throws Exception {
    same("select " + expression, statement -> {}, getters);
  }

  private void stored(String column, Setter setter, Getter... getters) throws Exception {
    both("delete from times");
    same("insert into times (id, " + column + ") values (1, ?)", setter);
    same("select " + column + " from times", statement -> {}, getters);
    same("select count(*) from times where " + column + " = ?", setter, row -> row.getInt(1));
  }

  @Test
  void timestampsKeepTheirInstant() throws Exception {
    Timestamp secondTime = Timestamp.from(Instant.parse("2024-10-27T01:30:00Z"));
    for (String column : List.of("zoned", "unzoned")) {
      Getter[] getters = {row -> row.getTimestamp(1), row -> row.getTimestamp(1, TOKYO)};
      stored(column, statement -> statement.setTimestamp(1, NOON), getters);

      stored(column, statement -> statement.setTimestamp(1, NOON, TOKYO), getters);
      stored(column, statement -> statement.setObject(1, NOON.toLocalDateTime()), getters);
      stored(column, statement -> statement.setDate(1, Date.valueOf("2024-06-01")), getters);
      OffsetDateTime point = OffsetDateTime.parse("2024-06-01T12:00+05:00");
      stored(column, statement -> statement.setObject(1, point), getters);
    }
    // The clocks show 02:30 twice on this day.
    stored("zoned", statement -> statement.setTimestamp(1, NOON));
    run(lockstep, "update times set zoned = ?", statement -> statement.setObject(1, secondTime));
    assertThat(run(lockstep, "select zoned from times", s -> {}, row -> row.getTimestamp(1)))
        .containsExactly(shown(secondTime));
  }

  @Test
  void aTimestampBeforeStandardTimeKeepsItsInstant() throws Exception {
    Timestamp old = Timestamp.valueOf("1850-01-01 12:00:00");
    stored("zoned", statement -> statement.setTimestamp(1, old), row -> row.getTimestamp(1));
  }

  @Test
  void calendarsCanBeReadAndMayHaveTheirOwnZone() throws Exception {
    Calendar custom = Calendar.getInstance(new SimpleTimeZone(3_600_000, "custom"));
    stored(
        "unzoned",
        statement -> statement.setTimestamp(1, NOON, custom),
        row -> row.getString(1),
        row -> row.getObject(1, Calendar.class).getTimeInMillis());
    assertThat(run(lockstep, "select unzoned from times", s -> {}, r -> r.getTimestamp(1, custom)))
        .containsExactly(shown(NOON));
  }

  @Test
  void timestampsInAnArrayKeepTheirInstant() throws Exception {
    stored("zoned", statement -> statement.setTimestamp(1, NOON));
    String type = "timestamptz";
    sameWithArray("count(*) from times where zoned = any(?)", type, NOON);
  }

  @Test
  void timestampsAreComparedInTheProgramsZone() throws Exception {
    stored("zoned", statement -> statement.setTimestamp(1, NOON));
    Setter twice =
        statement -> {
          statement.setTimestamp(1, NOON);
          statement.setTimestamp(2, NOON);
        };
    for (String condition :
        List.of(
            "zoned between ? and ?",
            "zoned in (?, ?)",
            "'?' = '?' /* ? */ and ? <= zoned and zoned <= ? -- ?",
            "zoned = cast(? as timestamp(3) with time zone) and zoned >= ?")) {
      same("select count(*) from times where " + condition, twice, row -> row.getInt(1));
    }
  }

  @Test
  void replicasWorkInUtcWhateverTheZoneOfTheirJvm() throws Exception {
    String sql = "select cast(timestamp with time zone '2024-06-01 12:00:00+00' as timestamp)";
    try (Connection own = DriverManager.getConnection(Clusters.sharedUrl())) {
      execute(own, "SET timezone = 'UTC'");
      assertThat(run(own, sql, statement -> {}, row -> row.getString(1)))
          .containsExactly("2024-06-01 12:00:00");
    }
  }

  @Test
  void aZonedValueIsReadBack() throws Exception {
    OffsetDateTime point = OffsetDateTime.parse("2024-06-01T12:00+05:00");
    stored(
        "zoned",
        statement -> statement.setObject(1, point),
        row -> row.getObject(1, OffsetDateTime.class),
        row -> row.getString(1));
  }

  @Test
  void aChangedColumnTypeIsNoticed() throws Exception {
    both("create table changing (at_ timestamp)");
    same("insert into changing values (?)", statement -> statement.setTimestamp(1, NOON));
    both("drop table changing");
    both("create table changing (at_ timestamp with time zone)");
    same("insert into changing values (?)", statement -> statement.setTimestamp(1, NOON));
    same("select at_ from changing", statement -> {}, row -> row.getTimestamp(1));
    both("drop table changing");
  }

  @Test
  void timesKeepTheirMilliseconds() throws Exception {
    Time time = new Time(Time.valueOf("12:34:56").getTime() + 123);
    Getter[] getters = {
      row -> row.getTime(1), row -> row.getTime(1, TOKYO), row -> row.getString(1)
    };
    stored("clock", statement -> statement.setTime(1, time), getters);
    stored("clock", statement -> statement.setTime(1, time, TOKYO), getters);
    stored(
        "day_", statement -> statement.setObject(1, LocalDate.of(2024, 6, 1)), r -> r.getDate(1));
    stored("day_", statement -> statement.setDate(1, new Date(0), TOKYO), r -> r.getDate(1, TOKYO));
    sameValue("cast('12:34:56.123+05' as time(3) with time zone)", row -> row.getString(1));
  }

  @Test
  void valuesHaveTheEnginesText() throws Exception {
    for (String expression :
        List.of(
            "true",
            "cast('abc' as bytea)",
            AN_ID,
            "array[" + AN_ID + "]",
            "array['a b', 'c', null, '', 'x\"y\\', 'NULL']",
            "array[true, false]",
            "cast(1 as double precision)",
            "cast(1e15 as double precision)",
            "cast(0.00001234 as double precision)",
            "cast(123456.7 as real)",
            "cast(1e6 as real)",
            "timestamp '2024-06-01 12:00:00.5'",
            "array[date '2024-06-01']")) {
      sameValue(expression, row -> row.getString(1));
    }
  }

  @Test
  void arraysHaveTheEnginesClasses() throws Exception {
    for (String expression :
        List.of(
            "array[1, null, 3]",
            "array[cast(1 as bigint)]",
            "array[" + AN_ID + ", null]",
            "array[cast('a' as varchar(5))]",
            "array[cast(1.5 as double precision)]",
            "array[date '2024-06-01']",
            "array[timestamp '2024-06-01 12:00:00']")) {
      sameValue(expression, row -> row.getArray(1), row -> row.getObject(1));
    }
  }

  private void sameWithArray(String expression, String type, Object... elements) throws Exception {
    same(
        "select " + expression,
        statement -> statement.setArray(1, statement.getConnection().createArrayOf(type, elements)),
        row -> row.getString(1));
  }

  @Test
  void postgresArraysKeepTheirType() throws Exception {
    sameWithArray("1 = any(?)", "integer");
    sameWithArray("1 = any(?)", "INTEGER", 1, null);
    sameWithArray("1.5 = any(?)", "float8", 1.5, Double.NaN);
    sameWithArray("date '2024-06-01' = any(?)", "date", Date.valueOf("2024-06-01"));
    sameWithArray("array['a', 'b'] @> ?", "text", "a");
    sameWithArray("unnest(?)", "text", "a,b", "", "NULL", null, "\"\\{", "it's");
    sameWithArray("?", "timestamptz", NOON);
    sameWithArray("?", "uuid", new UUID(1, 2));
    sameWithArray("?", "numeric", new BigDecimal("1.50"));
    same("select ?", s -> s.setObject(1, new double[] {1.5}), row -> row.getArray(1));
    same("select ?", s -> s.setObject(1, new int[0]), row -> row.getArray(1));
    same("select ?", s -> s.setObject(1, new int[][] {{1}, {2}}), row -> row.getArray(1));
    same("select ?", s -> s.setObject(1, new byte[][] {{1}, {2}}), row -> row.getArray(1));
    sameValue("cast('{1}' as smallint[])", row -> row.getArray(1));
    assertThatThrownBy(() -> lockstep.createArrayOf("int[]), (1", new Object[0]))
        .isInstanceOf(SQLException.class)
        .hasMessageContaining("int[]), (1");
  }

  @Test
  void largeObjectsAreRefusedAndBytesTakeTheirPlace() throws Exception {
    byte[] bytes = {1, -2, 3};
    assertThatThrownBy(lockstep::createBlob).isInstanceOf(SQLFeatureNotSupportedException.class);
    lockstep.setAutoCommit(false);
    try {
      assertThatThrownBy(() -> run(lockstep, "select ?", s -> s.setBlob(1, new SerialBlob(bytes))))
          .hasMessageContaining("large objects are not supported");
    } finally {
      lockstep.rollback();
      lockstep.setAutoCommit(true);
    }
    same(
        "select ?",
        s -> s.setBinaryStream(1, new ByteArrayInputStream(bytes)),
        row -> row.getBytes(1));
  }

  @Test
  void postgresHasInfinitiesAndObjects() throws Exception {
    for (String value : List.of("'infinity'", "'-infinity'", "'2024-06-01 12:00:00.5+00'")) {
      for (String type : List.of("timestamptz", "timestamp", "date")) {
        sameValue(
            value + "::" + type,
            row -> row.getTimestamp(1),
            row -> row.getTimestamp(1, TOKYO),
            row -> row.getDate(1),
            row -> row.getObject(1),
            row -> row.getString(1));
      }
    }
    sameValue("date '0044-03-15 BC'", row -> row.getString(1));
    stored(
        "zoned", s -> s.setTimestamp(1, new Timestamp(9223372036825200000L)), r -> r.getString(1));
    stored("unzoned", s -> s.setObject(1, LocalDateTime.MIN), row -> row.getString(1));
    PGobject json = new PGobject();
    json.setType("jsonb");
    json.setValue("{\"a\":1}");
    same("select ? -> 'a'", s -> s.setObject(1, json), row -> row.getObject(1, PGobject.class));
  }
}
