package dev.lockstep.apps.ledger;

import dev.lockstep.api.ManagedService;
import dev.lockstep.api.MessageContext;
import dev.lockstep.api.ServiceWrapper;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import org.jspecify.annotations.NullMarked;

/** A replica's side of the {@link LedgerAuditors}. It belongs to the executing thread. */
@NullMarked
final class AuditorList {
  private final LedgerAuditors initial;
  private LedgerAuditors current;

  AuditorList(LedgerAuditors initial) {
    this.initial = initial;
    current = initial;
  }

  LedgerAuditors current() {
    return current;
  }

  /** Executes {@link Operation#SET_AUDITORS}, and returns its reply. */
  byte[] set(byte[] command, MessageContext context, ManagedService.Approvals approvals) {
    if (context.permissionsOrNull() != null) {
      return ServiceWrapper.refusal("the access policy names the auditors; see 'lockstep grant'");
    }
    LedgerAuditors next = LedgerAuditors.proposedBy(command).orElse(current);
    byte[] statement = next.statement();
    if (next.serial() != current.serial() + 1
        || !approvals.isApproved(
            statement, Arrays.copyOfRange(command, statement.length, command.length))) {
      return ServiceWrapper.refusal(
          "the auditors stay: the managers did not approve the new ones, or they were changed meanwhile");
    }
    current = next;
    return LedgerBatch.withNumber(next.serial(), new byte[0]);
  }

  /** Snapshots hold the auditors only once they have changed, as earlier releases expect. */
  void restore(InputStream in, boolean inSnapshot) throws IOException {
    current = inSnapshot ? LedgerAuditors.readFrom(in) : initial;
  }
}
