package dev.lockstep.sql.jdbc;

import dev.lockstep.sql.jdbc.refused.NoLocators;
import java.sql.Blob;
import java.sql.Clob;
import java.sql.NClob;
import org.jspecify.annotations.NullMarked;

/** A connection's factories for large objects, which are filled in memory and sent whole. */
@NullMarked
interface MemoryLobs extends NoLocators {
  @Override
  default Blob createBlob() {
    return new MemoryBlob(new byte[0]);
  }

  @Override
  default Clob createClob() {
    return createNClob();
  }

  @Override
  default NClob createNClob() {
    return new MemoryClob("");
  }
}
