package dev.lockstep.sql.server.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PostgresInstallationTest {
  @TempDir Path folder;

  private Path install(String version) throws IOException {
    Path bin = Files.createDirectory(folder.resolve(version));
    for (String program : new String[] {"initdb", "pg_ctl"}) {
      Files.writeString(
          bin.resolve(program), "#!/bin/sh\necho 'pg_ctl (PostgreSQL) " + version + "'\n");
      assertThat(bin.resolve(program).toFile().setExecutable(true)).isTrue();
    }
    return bin;
  }

  @Test
  void onlySupportedVersionsAreFoundAndTheOldestComesFirst() throws IOException {
    Stream<Path> folders =
        Stream.of(install("19beta1"), install("18.1"), folder, install("14.9"), install("15.18"));

    assertThat(PostgresInstallation.in(folders))
        .containsExactly(
            new PostgresInstallation(15, folder.toRealPath().resolve("15.18")),
            new PostgresInstallation(18, folder.toRealPath().resolve("18.1")));
  }

  @Test
  void linksLeadToTheFolderWithAllPrograms() throws IOException {
    Path whole = install("16.2");
    Path links = Files.createDirectory(folder.resolve("links"));
    for (String program : new String[] {"initdb", "pg_ctl"}) {
      Files.createSymbolicLink(links.resolve(program), whole.resolve(program));
    }

    assertThat(PostgresInstallation.in(Stream.of(links)))
        .containsExactly(new PostgresInstallation(16, whole.toRealPath()));
  }

  @Test
  void noOtherVersionStandsInForThatOfTheGroup() {
    assertThatThrownBy(() -> PostgresInstallation.require(14))
        .hasMessageStartingWith("PostgreSQL 14 is not installed here");
  }
}
