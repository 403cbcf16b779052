package dev.lockstep.sql.server.determinism;

import java.util.Map;
import java.util.TreeMap;

/**
 * What is done with a function whose value is another one on each replica. What is not named here
 * is passed on.
 *
 * @param action what is done
 * @param advice for {@link Action#REFUSE}: what to write instead
 */
public record FunctionPolicy(Action action, String advice) {
  /** What can be done. */
  public enum Action {
    /** The transaction's time, with time zone, takes its place. */
    TIMESTAMP_ZONED,
    /** The transaction's time in UTC takes its place. */
    TIMESTAMP,
    /** Its date. */
    DATE,
    /** Its time of day, with time zone. */
    TIME_ZONED,
    /** Its time of day. */
    TIME,
    /** A random number takes its place, where it is evaluated once. */
    RANDOM,
    /** A random UUID takes its place, where it is evaluated once. */
    UUID,

    /** It is refused. */
    REFUSE
  }

  private static final Map<String, FunctionPolicy> CALLED = new TreeMap<>();
  private static final Map<String, FunctionPolicy> WORDS = new TreeMap<>();

  private static void called(Action action, String advice, String... names) {
    for (String name : names) {
      CALLED.put(name, new FunctionPolicy(action, advice));
    }
  }

  private static void word(Action action, String advice, String... names) {
    for (String name : names) {
      WORDS.put(name, new FunctionPolicy(action, advice));
    }
  }

  static {
    word(Action.TIMESTAMP_ZONED, "", "CURRENT_TIMESTAMP", "SYSTIMESTAMP");
    called(
        Action.TIMESTAMP_ZONED,
        "",
        "CURRENT_TIMESTAMP",
        "NOW",
        "TRANSACTION_TIMESTAMP",
        "STATEMENT_TIMESTAMP");
    word(Action.TIMESTAMP, "", "LOCALTIMESTAMP", "SYSDATE");
    called(Action.TIMESTAMP, "", "LOCALTIMESTAMP", "GETDATE");
    word(Action.DATE, "", "CURRENT_DATE");
    called(Action.DATE, "", "CURDATE", "CURRENT_DATE", "TODAY");
    word(Action.TIME_ZONED, "", "CURRENT_TIME");
    called(Action.TIME_ZONED, "", "CURRENT_TIME");
    word(Action.TIME, "", "LOCALTIME");
    called(Action.TIME, "", "LOCALTIME", "CURTIME");

    called(Action.RANDOM, "", "RANDOM", "RAND");
    called(
        Action.UUID,
        "",
        "GEN_RANDOM_UUID",
        "RANDOM_UUID",
        "UUID",
        "NEWID",
        "UUID_GENERATE_V4",
        "UUIDV4",
        "UUIDV7");

    String clock = "take CURRENT_TIMESTAMP, which is the transaction's time";
    called(Action.REFUSE, clock, "CLOCK_TIMESTAMP", "TIMEOFDAY");
    called(Action.REFUSE, "sleep in the application", "PG_SLEEP", "PG_SLEEP_FOR", "PG_SLEEP_UNTIL");
    String chance = "draw random values in the application and pass them as parameters";
    called(
        Action.REFUSE,
        chance,
        "SETSEED",
        "GEN_RANDOM_BYTES",
        "GEN_SALT",
        "RANDOM_NORMAL",
        "UUID_GENERATE_V1",
        "UUID_GENERATE_V1MC");
    String own = "it tells something of one replica only; look there with the database's own tools";
    called(
        Action.REFUSE,
        own,
        "TXID_CURRENT",
        "TXID_CURRENT_SNAPSHOT",
        "TXID_CURRENT_IF_ASSIGNED",
        "INET_CLIENT_ADDR",
        "INET_CLIENT_PORT",
        "INET_SERVER_ADDR",
        "INET_SERVER_PORT",
        "CURRENT_SETTING",
        "SET_CONFIG",
        "CURRENT_QUERY",
        "QUERY_TO_XML",
        "DATABASE_TO_XML",
        "SCHEMA_TO_XML",
        "TABLE_TO_XML",
        "QUERY_TO_XMLSCHEMA",
        "QUERY_TO_XML_AND_XMLSCHEMA",
        "TS_STAT",
        "TS_REWRITE");
    word(Action.REFUSE, own, "CTID", "XMIN", "XMAX", "CMIN", "CMAX", "TABLEOID", "TABLESAMPLE");
    String outside = "replicas reach nothing but their own database";
    called(
        Action.REFUSE,
        outside,
        "DBLINK",
        "DBLINK_CONNECT",
        "DBLINK_EXEC",
        "LO_IMPORT",
        "LO_EXPORT",
        "LO_CREATE",
        "LO_CREAT",
        "LO_FROM_BYTEA",
        "LO_PUT",
        "LO_UNLINK",
        "LO_OPEN",
        "LOWRITE");
  }

  /** The functions that are written with parentheses, by name. */
  public static Map<String, FunctionPolicy> called() {
    return Map.copyOf(CALLED);
  }

  /** Those without. */
  public static Map<String, FunctionPolicy> words() {
    return Map.copyOf(WORDS);
  }
}
