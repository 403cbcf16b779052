package dev.lockstep.cli.managers;

import dev.lockstep.cli.ApplicationArgument;
import dev.lockstep.cli.Json;
import dev.lockstep.client.ServiceProxy;
import dev.lockstep.services.command.QuotaClient;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.OptionalLong;
import java.util.concurrent.Callable;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * The base of the {@code quota} command of an application whose service is a {@code QuotaService}.
 */
@Command(
    description = "Print the size of the state and its quota, or set the quota.",
    mixinStandardHelpOptions = true)
@NullMarked
public abstract class QuotaCommand extends ApplicationArgument implements Callable<Integer> {
  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "SIZE",
      description = "The new quota, such as 500MiB, or 'none'. It needs the managers' approval.")
  private @Nullable String size;

  @Mixin private ApprovalOptions approval;

  @Option(names = "--json", description = "Print the result as one JSON object.")
  private boolean json;

  @Spec private CommandSpec spec;

  /** Connects to a group of the application. */
  protected abstract ServiceProxy connect() throws IOException;

  protected abstract QuotaClient quota(ServiceProxy proxy) throws IOException, InterruptedException;

  @Override
  public Integer call() throws IOException, InterruptedException {
    OptionalLong wanted;
    try {
      wanted = size == null ? OptionalLong.empty() : QuotaOptions.parse(size);
    } catch (IllegalArgumentException e) {
      throw new IOException(e.getMessage(), e);
    }
    PrintWriter out = spec.commandLine().getOut();
    try (ServiceProxy proxy = connect()) {
      QuotaClient client = quota(proxy);

      if (size == null
          || approval.carryOut(directory(), proxy, StateQuotaCommand.of(client, wanted), out)) {
        client.usage().ifPresent(usage -> print(usage, out));
        if (wanted.isPresent()) {
          DefaultQuota.warnIfAboveHeap(
              directory(), wanted.getAsLong(), spec.commandLine().getErr());
        }
      }
    }
    return 0;
  }

  private void print(QuotaClient.Usage usage, PrintWriter out) {
    Long quota = usage.quotaBytes().isPresent() ? usage.quotaBytes().getAsLong() : null;
    if (json) {
      Json.print(out, Json.fields("state_bytes", usage.stateBytes(), "quota_bytes", quota));
    } else {
      out.printf(
              "State: %s. Quota: %s.%n",
              QuotaOptions.format(usage.stateBytes()),
              quota == null ? "none" : QuotaOptions.format(quota))
          .flush();
    }
  }
}
