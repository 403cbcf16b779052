package dev.lockstep.sql.testkit;

import org.junit.jupiter.api.Tag;

@Tag("slow")
class H2LockTest extends LockContract {
  @Override
  LocalSqlCluster.Builder builder() {
    return LocalSqlCluster.builder();
  }
}
