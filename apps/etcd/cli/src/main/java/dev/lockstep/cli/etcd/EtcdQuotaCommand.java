package dev.lockstep.cli.etcd;

import dev.lockstep.apps.etcd.store.StoreParameters;
import dev.lockstep.cli.Main;
import dev.lockstep.config.Units;
import java.io.IOException;
import java.util.concurrent.Callable;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The {@code lockstep etcd quota} command. */
@Command(
    name = "quota",
    description = {
      "Change the size above which the store refuses puts.",
      "Each replica needs a heap of four times that size. It needs the managers' approval."
    },
    mixinStandardHelpOptions = true,
    versionProvider = Main.Version.class)
@NullMarked
final class EtcdQuotaCommand implements Callable<Integer> {
  @Mixin private StoreArgument store;

  @Parameters(index = "1", paramLabel = "SIZE", description = "The new quota, such as 2GiB.")
  private String size;

  @Mixin private PolicyEditor editor;
  @Spec private CommandSpec spec;

  /** Made by picocli. */
  EtcdQuotaCommand() {}

  @Override
  public Integer call() throws IOException {
    long bytes;
    try {
      bytes = StoreParameters.quota("SIZE", size);
    } catch (IllegalArgumentException e) {
      throw new IOException(e.getMessage(), e);
    }
    if (editor.change(store, policy -> policy.setQuotaBytes(bytes)).isPresent()) {
      EtcdCommand.say(spec, "The quota is %s.", Units.SIZE.format(bytes));
    }
    return 0;
  }
}
