package dev.lockstep.sql.reader;

import dev.lockstep.api.MessageContext;
import dev.lockstep.api.Snapshot;
import dev.lockstep.protocol.view.View;
import dev.lockstep.sql.reader.release6.server.FinishedDatabase;
import dev.lockstep.sql.reader.release6.server.SqlService;
import dev.lockstep.sql.reader.release6.server.engine.Engine;
import dev.lockstep.sql.reader.release6.server.engine.H2Engine;
import dev.lockstep.sql.reader.release6.server.engine.PostgresEngine;
import dev.lockstep.sql.server.EarlierDatabase;
import java.io.IOException;
import java.io.InputStream;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * Executes the log of a database of release 0.6 or earlier with the code of 0.6, which the package
 * {@code release6} keeps.
 */
@NullMarked
public final class Release6Reader implements EarlierDatabase {
  private final Engine engine;
  private final SqlService service;

  private Release6Reader(Engine engine, Host host) throws SQLException {
    this.engine = engine;
    try {
      service = SqlService.of(engine, host);
    } catch (SQLException | RuntimeException e) {
      engine.close();
      throw e;
    }
  }

  /** For a group that was founded on H2. */
  public static Opener ofH2() {
    return host ->
        new Release6Reader(H2Engine.inFile(host.folder().resolve("h2").resolve("lockstep")), host);
  }

  /** For one on PostgreSQL, in the database of the engine that will serve it. */
  public static Opener of(dev.lockstep.sql.server.engine.PostgresEngine serving) {
    var address = serving.address();
    return host ->
        new Release6Reader(
            new PostgresEngine(address.url(), address.user(), address.password(), address.server()),
            host);
  }

  @Override
  public void enter(View view) {
    service.enter(view);
  }

  @Override
  public byte[] executeOrdered(byte[] command, MessageContext context) {
    return service.executeOrdered(command, context);
  }

  @Override
  public Snapshot snapshot() {
    return service.snapshot();
  }

  @Override
  public void restore(InputStream content) throws IOException {
    service.restore(content);
  }

  @Override
  public void onUnverified() {
    service.setVerified(false);
  }

  @Override
  public void onVerified() {
    service.setVerified(true);
  }

  @Override
  public Contents finish() throws SQLException {
    FinishedDatabase finished = service.finish();
    if (engine instanceof H2Engine h2) {
      return H2Schema.contents(h2, finished);
    }
    return new Contents(
        finished.commands(),
        finished.hasPostgresDefaults(),
        finished.definitions(),
        List.of(),
        finished.sequences().entrySet().stream()
            .map(each -> new Position(each.getKey(), Optional.empty(), each.getValue()))
            .toList(),
        finished.tables());
  }

  @Override
  public void close() {
    service.close();
    engine.close();
  }
}
