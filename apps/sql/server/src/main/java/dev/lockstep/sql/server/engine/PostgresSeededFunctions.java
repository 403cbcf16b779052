package dev.lockstep.sql.server.engine;

import org.jspecify.annotations.NullMarked;

/**
 * The functions that stand in for PostgreSQL's clock and random values. They read the time and the
 * seed from settings of the transaction.
 */
@NullMarked
final class PostgresSeededFunctions {
  private static final String ALWAYS =
      """
      CREATE FUNCTION @.now() RETURNS timestamptz STABLE LANGUAGE sql
        AS $$ SELECT pg_catalog.current_setting('lockstep.time')::timestamptz $$;
      CREATE FUNCTION @.transaction_timestamp() RETURNS timestamptz STABLE LANGUAGE sql
        AS 'SELECT @.now()';
      CREATE FUNCTION @.statement_timestamp() RETURNS timestamptz STABLE LANGUAGE sql
        AS 'SELECT @.now()';
      CREATE FUNCTION @."current_timestamp"(int DEFAULT 6) RETURNS timestamptz STABLE LANGUAGE sql
        AS 'SELECT pg_catalog.timestamptz(@.now(), least($1, 6))';
      CREATE FUNCTION @."localtimestamp"(int DEFAULT 6) RETURNS timestamp STABLE LANGUAGE sql
        AS 'SELECT pg_catalog."timestamp"(@.now()::timestamp, least($1, 6))';
      CREATE FUNCTION @."current_time"(int DEFAULT 6) RETURNS timetz STABLE LANGUAGE sql
        AS 'SELECT pg_catalog.timetz(@.now()::timetz, least($1, 6))';
      CREATE FUNCTION @."localtime"(int DEFAULT 6) RETURNS time STABLE LANGUAGE sql
        AS 'SELECT pg_catalog."time"(@.now()::time, least($1, 6))';
      CREATE FUNCTION @."current_date"() RETURNS date STABLE LANGUAGE sql
        AS 'SELECT @.now()::date';
      CREATE FUNCTION @.next_hash() RETURNS text VOLATILE LANGUAGE sql AS $$
        SELECT pg_catalog.set_config('lockstep.seed', pg_catalog.encode(pg_catalog.sha256(
            pg_catalog.convert_to(pg_catalog.current_setting('lockstep.seed'), 'UTF8')), 'hex'), true) $$;
      CREATE FUNCTION @.seed_row(text) RETURNS boolean VOLATILE LANGUAGE sql AS $$
        SELECT pg_catalog.set_config('lockstep.seed',
            pg_catalog.current_setting('lockstep.statement_seed') || $1, true)
          || pg_catalog.set_config('lockstep.ticks', '0', true) IS NOT NULL $$;
      CREATE FUNCTION @.random() RETURNS float8 VOLATILE LANGUAGE sql AS $$
        SELECT ('x' || pg_catalog.left(@.next_hash(), 13))::bit(52)::int8 / 4503599627370496::float8 $$;
      CREATE FUNCTION @.gen_random_uuid() RETURNS uuid VOLATILE LANGUAGE plpgsql AS $$
        DECLARE h text := @.next_hash();
        BEGIN RETURN (substr(h, 1, 12) || '4' || substr(h, 14, 3)
            || translate(substr(h, 17, 1), '01234567cdef', '89ab89ab89ab') || substr(h, 18, 15))::uuid;
        END $$;
      CREATE FUNCTION @.uuid_generate_v4() RETURNS uuid VOLATILE LANGUAGE sql
        AS 'SELECT @.gen_random_uuid()'
      """
          .replace("@", EngineControl.OWN_SCHEMA);

  /** Surplus bits make each value equally likely. */
  private static final String SINCE_17 =
      """
      CREATE FUNCTION @.random(min numeric, max numeric) RETURNS numeric VOLATILE STRICT LANGUAGE plpgsql AS $$
      DECLARE unit numeric; choices numeric; drawn numeric := 0; span numeric := 1;
      BEGIN
        IF scale(min) IS NULL OR scale(max) IS NULL THEN
          RAISE invalid_parameter_value USING MESSAGE = 'a bound cannot be NaN or infinity';
        ELSIF min > max THEN
          RAISE invalid_parameter_value USING MESSAGE = 'lower bound must be less than or equal to upper bound';
        END IF;
        unit := '1e-' || greatest(scale(min), scale(max));
        choices := div(max - min, unit) + 1;
        WHILE span < choices * 1e12 LOOP
          drawn := drawn * (1::int8 << 60) + ('x' || left(@.next_hash(), 15))::bit(60)::int8;
          span := span * (1::int8 << 60);
        END LOOP;
        RETURN min + mod(drawn, choices) * unit;
      END $$;
      CREATE FUNCTION @.random(min int8, max int8) RETURNS int8 VOLATILE STRICT LANGUAGE sql
        AS 'SELECT @.random($1::numeric, $2::numeric)::int8';
      CREATE FUNCTION @.random(min int, max int) RETURNS int VOLATILE STRICT LANGUAGE sql
        AS 'SELECT @.random($1::numeric, $2::numeric)::int'
      """
          .replace("@", EngineControl.OWN_SCHEMA);

  /** A UUID's time has 4,096 ticks in a millisecond (RFC 9562, 6.2). Each call takes the next. */
  private static final String SINCE_18 =
      """
      CREATE FUNCTION @.uuidv4() RETURNS uuid VOLATILE LANGUAGE sql AS 'SELECT @.gen_random_uuid()';
      CREATE FUNCTION @.uuidv7(shift interval DEFAULT '0') RETURNS uuid VOLATILE STRICT LANGUAGE plpgsql AS $$
      DECLARE
        ticks int8 := set_config('lockstep.ticks', (current_setting('lockstep.ticks')::int8 + 1)::text, true);
        h text := right(lpad(to_hex(floor(extract(epoch FROM @.now() + shift) * 4096000)::int8 + ticks), 16, '0'), 15);
      BEGIN RETURN (left(h, 12) || '7' || right(h, 3) || right(@.gen_random_uuid()::text, 17))::uuid;
      END $$
      """
          .replace("@", EngineControl.OWN_SCHEMA);

  private PostgresSeededFunctions() {}

  /** Defines those that this major version of the engine has. */
  static String install(int major) {
    return String.join("; ", ALWAYS, major >= 17 ? SINCE_17 : "", major >= 18 ? SINCE_18 : "");
  }
}
