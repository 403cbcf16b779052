package dev.lockstep.sql.testkit;

import dev.lockstep.sql.client.SqlVariant;
import org.junit.jupiter.api.Tag;

@Tag("integration")
class OptimisedSessionTest extends SessionContract {
  @Override
  SqlVariant variant() {
    return SqlVariant.OPTIMISED;
  }
}
