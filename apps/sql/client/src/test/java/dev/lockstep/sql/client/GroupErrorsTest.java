package dev.lockstep.sql.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.lockstep.api.DiskFullException;
import java.sql.SQLException;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class GroupErrorsTest {
  /** A state of class 08 would end the connection. */
  @Test
  void aFullDiskHasTheStateThatPostgresGivesIt() {
    Group group = new Group(null, 1 << 20, () -> {});

    assertThatThrownBy(
            () -> group.await(CompletableFuture.failedFuture(new DiskFullException("no space")), 0))
        .hasMessage("no space")
        .isInstanceOfSatisfying(
            SQLException.class, e -> assertThat(e.getSQLState()).isEqualTo("53100"));
  }
}
