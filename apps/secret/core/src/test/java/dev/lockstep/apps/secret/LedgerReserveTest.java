package dev.lockstep.apps.secret;

import static dev.lockstep.apps.secret.DirectSecrets.command;
import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.api.LedgerReserve.Claim;
import dev.lockstep.services.command.ByteWriter;
import dev.lockstep.testkit.TestContexts;
import dev.lockstep.testkit.TestHost;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** No command that a client can repeat, or pad, may always pass a full ledger. */
class LedgerReserveTest {
  private static final UUID OWNER = TestContexts.CLIENT;
  private static final UUID READER = new UUID(1, 1);

  private final DirectSecrets secrets = new DirectSecrets(new TestHost(Map.of()));

  private Claim claim(UUID client, ByteWriter command) {
    return secrets.service.claim(command.toByteArray(), new TestContexts().ordered(client));
  }

  private static ByteWriter revoke(UUID client) {
    return command(Operation.REVOKE).client(client);
  }

  @Test
  void onlyARevocationOrDeletionThatWillSucceedAlwaysPasses() {
    assertThat(claim(OWNER, command(Operation.DELETE))).isEqualTo(Claim.RESERVE);
    assertThat(claim(OWNER, DirectSecrets.put(1, 8))).isEqualTo(Claim.NONE);
    assertThat(claim(OWNER, new ByteWriter())).isEqualTo(Claim.NONE);
    secrets.call(DirectSecrets.put(1, 8));
    secrets.call(command(Operation.GRANT).client(READER).flag(false));

    assertThat(claim(OWNER, revoke(READER))).isEqualTo(Claim.ALWAYS);
    assertThat(claim(OWNER, revoke(READER).u8(0))).isEqualTo(Claim.RESERVE);
    assertThat(claim(OWNER, revoke(OWNER))).isEqualTo(Claim.RESERVE);
    assertThat(claim(READER, revoke(READER))).isEqualTo(Claim.RESERVE);
    secrets.call(revoke(READER));
    assertThat(claim(OWNER, revoke(READER))).isEqualTo(Claim.RESERVE);

    assertThat(claim(OWNER, command(Operation.DELETE))).isEqualTo(Claim.ALWAYS);
    secrets.call(command(Operation.DELETE));
    assertThat(claim(OWNER, command(Operation.DELETE))).isEqualTo(Claim.RESERVE);
  }
}
