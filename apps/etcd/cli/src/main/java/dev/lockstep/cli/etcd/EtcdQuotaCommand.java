package dev.lockstep.cli.etcd;

import dev.lockstep.apps.etcd.proto.Policy;
import dev.lockstep.apps.etcd.store.StoreParameters;
import dev.lockstep.cli.CommandFailure;
import dev.lockstep.cli.Main;
import dev.lockstep.config.Units;
import java.io.IOException;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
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

  @Option(
      names = "--force",
      description = "Raise the quota although the heap of a replica in DIR is too small for it.")
  private boolean force;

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
    Optional<String> shortage = ReplicaHeaps.shortage(store.directory(), OptionalLong.of(bytes));
    Consumer<Policy.Builder> edit =
        policy -> {
          if (shortage.isPresent() && bytes > policy.getQuotaBytes() && !force) {
            throw new CommandFailure(
                shortage.get() + "; restart the replicas with that, or give --force");
          }
          policy.setQuotaBytes(bytes);
        };
    if (editor.change(store, edit).isPresent()) {
      shortage.ifPresent(text -> EtcdCommand.say(spec, "WARNING: %s.", text));
      EtcdCommand.say(spec, "The quota is %s.", Units.SIZE.format(bytes));
    }
    return 0;
  }
}
