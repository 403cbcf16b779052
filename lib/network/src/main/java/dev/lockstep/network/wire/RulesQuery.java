package dev.lockstep.network.wire;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.lockstep.protocol.bytes.Bytes;
import org.jspecify.annotations.NullMarked;

/**
 * The direct query by which a replica is asked whether it knows rules version 2. The replica
 * answers it itself. An earlier release refuses it, or passes it to its service.
 */
@NullMarked
public final class RulesQuery {
  public static final Bytes QUESTION = new Bytes("\0LOCKSTEP-RULES?".getBytes(US_ASCII));
  public static final Bytes ANSWER = new Bytes("\0LOCKSTEP-RULES=2".getBytes(US_ASCII));

  private RulesQuery() {}
}
