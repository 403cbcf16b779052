package dev.lockstep.sql.reader.release6.server.determinism;

import dev.lockstep.sql.reader.release6.message.SqlParameter;
import dev.lockstep.sql.reader.release6.server.engine.JdbcParameters;
import dev.lockstep.sql.reader.release6.server.engine.Resolution;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.NullMarked;

/**
 * Decides from PostgreSQL's resolved types and functions whether a statement gives the same values
 * on all replicas. For one state of the schema; safe for any number of threads.
 */
@NullMarked
final class Proofs {
  private static final long CACHED_CHARACTERS_MAX = 4L << 20;
  private static final int ENTRY_CHARACTERS = 200;

  /** A statement that the engine rejects here is not assumed to fail everywhere. */
  private static final Resolution REJECTED =
      new Resolution(Set.of(Resolution.Hazard.UNKNOWN), false, Set.of(), false);

  private record Key(String schema, String sql, String types) {}

  private final Analyzer.Source source;
  private final Map<Key, Resolution> cache = new ConcurrentHashMap<>();
  private final AtomicLong cachedCharacters = new AtomicLong();

  Proofs(Analyzer.Source source) {
    this.source = source;
  }

  boolean isProved(String schema, Shape shape, List<SqlParameter> parameters) {
    Resolution resolved = resolve(schema, shape.sql(), parameters);
    return resolved.hazards().isEmpty()
        && !(resolved.hasTimeConstants() && shape.hasTimeWords())
        && resolved.timeParameters().stream()
            .noneMatch(i -> TimeWords.areIn(parameters.get(i).valueOrNull()));
  }

  private Resolution resolve(String schema, String sql, List<SqlParameter> parameters) {
    Key key = new Key(schema, sql, JdbcParameters.types(parameters));
    Resolution known = cache.get(key);
    if (known == null) {
      try {
        known = source.resolve(schema, sql, parameters);
      } catch (RefusedSql e) {
        known = REJECTED;
      }
      if (cachedCharacters.addAndGet((long) ENTRY_CHARACTERS + sql.length() + key.types.length())
          > CACHED_CHARACTERS_MAX) {
        cache.clear();
        cachedCharacters.set(0);
      }
      cache.put(key, known);
    }
    return known;
  }
}
