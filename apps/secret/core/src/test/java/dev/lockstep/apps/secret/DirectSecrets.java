package dev.lockstep.apps.secret;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.api.ServiceHost;
import dev.lockstep.crypto.Hpke;
import dev.lockstep.services.command.ByteWriter;
import dev.lockstep.services.command.Remote;
import dev.lockstep.testkit.TestContexts;
import java.util.List;
import java.util.UUID;

/** One secret with the longest name, in a service that is called directly. */
final class DirectSecrets {
  static final String NAME = "n".repeat(SecretInfo.MAX_NAME_BYTES);

  final SecretService service;
  private final TestContexts contexts = new TestContexts();

  DirectSecrets(ServiceHost host) {
    service = new SecretService(host);
  }

  static ByteWriter command(Operation operation) {
    return Remote.command(Operation.FORMAT, operation).text(NAME);
  }

  /** The owner sends a command, which must succeed. */
  void call(ByteWriter command) {
    callAs(TestContexts.CLIENT, command);
  }

  private void callAs(UUID client, ByteWriter command) {
    assertThat(service.executeOrdered(command.toByteArray(), contexts.ordered(client)))
        .startsWith(Operation.FORMAT, 0, 1);
  }

  static ByteWriter put(long version, int valueBytes) {
    Envelope envelope =
        new Envelope(
            1,
            new byte[0],
            new byte[Envelope.TAG_BYTES + valueBytes],
            List.of(new Envelope.Slot(0, new byte[0], new byte[0])));
    return envelope.writeTo(command(Operation.PUT).i64(version)).i32(0);
  }

  /** A client is granted the secret, reads it, and is revoked. */
  void addFormerReader(int number) {
    UUID reader = new UUID(1, number);
    call(command(Operation.GRANT).client(reader).flag(false));
    callAs(reader, command(Operation.READ).bytes(new byte[Hpke.KEY_BYTES]));
    call(command(Operation.REVOKE).client(reader));
  }
}
