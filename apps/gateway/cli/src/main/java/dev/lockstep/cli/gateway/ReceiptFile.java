package dev.lockstep.cli.gateway;

import dev.lockstep.api.Invoker;
import dev.lockstep.cli.Applications;
import dev.lockstep.cli.ClientFolders;
import dev.lockstep.cli.PendingFile;
import dev.lockstep.cli.cluster.Receipts;
import dev.lockstep.client.ServiceProxy;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;

/** Writes the receipt of {@code lockstep call}. */
@NullMarked
final class ReceiptFile {
  private ReceiptFile() {}

  /** Makes the call once the file is known to be possible, and returns its reply. */
  static byte[] write(Path file, Path client, ServiceProxy proxy, Function<Invoker, byte[]> call)
      throws IOException {
    Receipts receipts =
        Applications.extension(ClientFolders.open(client).cluster())
            .receipts(proxy)
            .orElseThrow(() ->
                new IOException(
                    "the group has no ledger, and so no receipts; 'lockstep init --ledger' makes one that has"));
    if (Files.exists(file)) {
      throw new IOException(file + " exists already, and a receipt is never overwritten");
    }
    try (PendingFile out = new PendingFile(file, false)) {
      List<byte[]> reply = new ArrayList<>(1);
      out.writer().write(receipts.ofTypedCall(proxy, invoker -> reply.add(call.apply(invoker))));
      out.commit();
      return reply.get(0);
    }
  }
}
