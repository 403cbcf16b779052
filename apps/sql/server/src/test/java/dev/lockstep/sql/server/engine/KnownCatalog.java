package dev.lockstep.sql.server.engine;

import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Shows the {@link CatalogRows} of an engine. */
@NullMarked
public final class KnownCatalog {
  private KnownCatalog() {}

  public static boolean isPartial(Engine engine) {
    return rows(engine).isPartial();
  }

  /** The texts of the values, each after the hash of its query. */
  public static List<String> of(Engine engine) {
    return rows(engine).known.entrySet().stream()
        .flatMap(query ->
            query.getValue().values().stream()
                .flatMap(List::stream)
                .map(value -> query.getKey().hashCode() + " " + value))
        .toList();
  }

  private static CatalogRows rows(Engine engine) {
    return ((PostgresControl) engine.control()).rows();
  }
}
