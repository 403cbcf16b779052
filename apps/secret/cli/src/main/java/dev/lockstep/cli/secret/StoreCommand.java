package dev.lockstep.cli.secret;

import dev.lockstep.apps.secret.SecretClient;
import dev.lockstep.apps.secret.SecretException;
import dev.lockstep.cli.ApplicationArgument;
import dev.lockstep.cli.CommandFailure;
import dev.lockstep.client.ServiceProxy;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.concurrent.Callable;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** A command that calls the store of secrets. */
@Command(mixinStandardHelpOptions = true)
@NullMarked
abstract class StoreCommand extends ApplicationArgument implements Callable<Integer> {
  static final String JSON = "Print the result as one JSON object.";

  @Spec private CommandSpec spec;

  /** A command about one secret. */
  abstract static class Named extends StoreCommand {
    @Parameters(
        index = "1",
        paramLabel = "NAME",
        description = "The name of the secret, like db/root.")
    String name;
  }

  abstract void run(SecretClient secrets, ServiceProxy proxy, PrintWriter out) throws IOException;

  @Override
  public Integer call() throws IOException {
    PrintWriter out = spec.commandLine().getOut();
    try (ServiceProxy proxy = connect(open(SecretApplication.MARK, SecretCommand.INIT))) {
      run(new SecretClient(proxy, timeout()), proxy, out);
    } catch (SecretException e) {
      if (e.reason() == SecretException.Reason.INVALID_NAME
          || e.reason() == SecretException.Reason.TOO_LARGE) {
        throw new IOException(e.getMessage(), e);
      }
      throw new CommandFailure(String.valueOf(e.getMessage()));
    } finally {
      out.flush();
    }
    return 0;
  }
}
