package dev.lockstep.sql.tests.wire;

import dev.lockstep.sql.tests.wire.Front.Server;
import jakarta.persistence.Column;
import jakarta.persistence.Entity;
import jakarta.persistence.GeneratedValue;
import jakarta.persistence.GenerationType;
import jakarta.persistence.Id;
import jakarta.persistence.LockModeType;
import jakarta.persistence.ManyToOne;
import jakarta.persistence.Version;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import liquibase.Contexts;
import liquibase.LabelExpression;
import liquibase.Liquibase;
import liquibase.Scope;
import liquibase.database.jvm.JdbcConnection;
import liquibase.resource.DirectoryResourceAccessor;
import org.flywaydb.core.Flyway;
import org.hibernate.SessionFactory;
import org.hibernate.cfg.Configuration;

/** The scenarios of {@link ApplicationsTest} that run over pgjdbc. Each returns what it saw. */
final class JavaPrograms {
  private static final String CREATE =
      """
      CREATE TABLE person (id serial PRIMARY KEY, name text NOT NULL);
      INSERT INTO person (name) VALUES ('Ada');
      """;
  private static final String ADD_SLUG =
      """
      ALTER TABLE person ADD slug text;
      UPDATE person SET slug = lower(name);
      ALTER TABLE person ALTER slug SET NOT NULL;
      """;
  private static final String ADD_SCORE =
      """
      CREATE TABLE badge (person_id int REFERENCES person);
      ALTER TABLE person ADD score int;
      UPDATE person SET name = upper(name), score = %s;
      ALTER TABLE person ALTER score SET NOT NULL;
      """;

  private JavaPrograms() {}

  private interface MigrationTool {
    void apply(String... migrations) throws Exception;
  }

  static String flyway(Server server, Path folder) throws Exception {
    return migrate(
        server,
        "flyway_schema_history",
        migrations -> {
          for (int i = 0; i < migrations.length; i++) {
            Files.writeString(folder.resolve("V" + (i + 1) + "__step.sql"), migrations[i]);
          }
          Flyway.configure()
              .dataSource(server.url(), null, null)
              .locations("filesystem:" + folder)
              .load()
              .migrate();
        });
  }

  static String liquibase(Server server, Path folder) throws Exception {
    return migrate(
        server,
        "databasechangelog",
        migrations -> {
          StringBuilder changes = new StringBuilder("--liquibase formatted sql\n");
          for (int i = 0; i < migrations.length; i++) {
            changes.append("--changeset shop:").append(i + 1).append('\n').append(migrations[i]);
          }
          Files.writeString(folder.resolve("changes.sql"), changes);
          Scope.child(Map.of("liquibase.analytics.enabled", false), () -> update(server, folder));
        });
  }

  private static void update(Server server, Path folder) throws Exception {
    try (Liquibase liquibase =
        new Liquibase(
            "changes.sql",
            new DirectoryResourceAccessor(folder),
            new JdbcConnection(server.connect()))) {
      liquibase.update(new Contexts(), new LabelExpression());
    }
  }

  private static String migrate(Server server, String history, MigrationTool tool)
      throws Exception {
    StringJoiner out = new StringJoiner("\n");
    tool.apply(CREATE, ADD_SLUG);
    out.add("migrated: " + state(server, history));
    try {
      tool.apply(CREATE, ADD_SLUG, ADD_SCORE.formatted("NULL"));
    } catch (Exception e) {
      if (!violatesNotNull(e)) {
        throw e;
      }
      out.add("error 23502");
    }
    out.add("failed: " + state(server, history));
    tool.apply(CREATE, ADD_SLUG, ADD_SCORE.formatted("0"));
    return out.add("corrected: " + state(server, history)).toString();
  }

  private static boolean violatesNotNull(Throwable failure) {
    return (failure instanceof SQLException sql && "23502".equals(sql.getSQLState()))
        || (failure.getCause() != null && violatesNotNull(failure.getCause()));
  }

  private static String state(Server server, String history) throws SQLException {
    try (Connection connection = server.connect();
        ResultSet row = connection.createStatement().executeQuery("SELECT * FROM person")) {
      StringJoiner names = new StringJoiner(",");
      StringJoiner values = new StringJoiner(",");
      while (row.next()) {
        for (int i = 1; i <= row.getMetaData().getColumnCount(); i++) {
          names.add(row.getMetaData().getColumnLabel(i));
          values.add(row.getString(i));
        }
      }
      return names
          + " "
          + values
          + " "
          + Front.value(connection, "SELECT count(*) FROM " + history);
    }
  }

  @Entity(name = "Author")
  static class Author {
    @Id
    @GeneratedValue(strategy = GenerationType.IDENTITY)
    Long id;

    @Column(nullable = false, unique = true)
    String name = "Ada";
  }

  @Entity(name = "Book")
  static class Book {
    @Id @GeneratedValue Long id;
    @Version int version;
    @ManyToOne Author author;
    String title = "Notes";
    Instant due = Instant.parse("2024-07-01T09:00:00Z");
  }

  static String hibernate(Server server) {
    try (SessionFactory factory = factory(server, "update", Author.class)) {
      factory.inTransaction(session -> session.persist(new Author()));
    }
    try (SessionFactory factory = factory(server, "update", Author.class, Book.class)) {
      factory.inTransaction(session -> {
        Book book = new Book();
        book.author = session.find(Author.class, 1L);
        session.persist(book);
      });
    }
    try (SessionFactory factory = factory(server, "validate", Author.class, Book.class)) {
      for (int i = 0; i < 3; i++) {
        factory.inTransaction(session -> {
          Book book = session.find(Book.class, 1L, LockModeType.PESSIMISTIC_WRITE);
          book.due = book.due.plusSeconds(60);
        });
      }
      Book book =
          factory.fromTransaction(session ->
              session.createQuery("from Book b join fetch b.author", Book.class).getSingleResult());
      return "%s by %s, version %d, due %s"
          .formatted(book.title, book.author.name, book.version, book.due);
    }
  }

  private static SessionFactory factory(Server server, String schemaAction, Class<?>... entities) {
    Configuration configuration =
        new Configuration()
            .setProperty("hibernate.connection.url", server.url())
            .setProperty("hibernate.hbm2ddl.auto", schemaAction)
            .setProperty("hibernate.hbm2ddl.halt_on_error", "true");
    List.of(entities).forEach(configuration::addAnnotatedClass);
    return configuration.buildSessionFactory();
  }
}
