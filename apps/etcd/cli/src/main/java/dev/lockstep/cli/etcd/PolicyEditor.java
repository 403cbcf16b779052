package dev.lockstep.cli.etcd;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.protobuf.ByteString;
import dev.lockstep.apps.etcd.gateway.StoreClient;
import dev.lockstep.apps.etcd.proto.Command;
import dev.lockstep.apps.etcd.proto.Policy;
import dev.lockstep.apps.etcd.proto.PolicyChange;
import dev.lockstep.apps.etcd.store.AccessRules;
import dev.lockstep.cli.CommandFailure;
import dev.lockstep.cli.PendingFile;
import dev.lockstep.client.ServiceProxy;
import dev.lockstep.config.ClusterDirectory;
import dev.lockstep.config.ManagerApprovals;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Changes the store's policy with the signatures of the group's founding managers. */
@NullMarked
final class PolicyEditor {
  private static final int MAX_FILE_BYTES = 64 << 10;

  @Option(
      names = "--approvals",
      paramLabel = "FILE",
      description =
          "Collects the signatures of several managers. Each runs the same command, and passes the"
              + " file on. The last one makes the change.")
  private @Nullable Path file;

  @Spec private CommandSpec spec;

  /** Made by picocli. */
  PolicyEditor() {}

  /** Returns the new policy, or nothing if more managers have to approve it. */
  Optional<Policy> change(StoreArgument argument, Consumer<Policy.Builder> edit)
      throws IOException {
    argument.open();
    ClusterDirectory directory = ClusterDirectory.open(argument.directory());
    ManagerApprovals managers = new ManagerApprovals(directory.cluster());
    if (managers.extend(new byte[0], new byte[0], directory.managerKeys()).length == 0) {
      throw new CommandFailure(directory.path() + " holds no key of a founding manager");
    }
    try (ServiceProxy proxy = argument.connect()) {
      StoreClient store = new StoreClient(proxy);
      Policy.Builder policy = StoreArgument.policy(store).toBuilder();
      edit.accept(policy.setSerial(policy.getSerial() + 1));
      ByteString encoded = policy.build().toByteString();
      byte[] approval;
      try {
        approval =
            managers.extend(AccessRules.statement(encoded), collected(), directory.managerKeys());
      } catch (IllegalArgumentException e) {
        throw new IOException(
            file + " does not hold approvals of this change, or another change came first", e);
      }
      if (managers.missing(approval) > 0) {
        passOn(approval, managers.missing(approval));
        return Optional.empty();
      }
      PolicyChange.Builder change =
          PolicyChange.newBuilder().setPolicy(encoded).setApproval(ByteString.copyFrom(approval));
      StoreArgument.await(store.write(Command.newBuilder().setSetPolicy(change)));
      return Optional.of(policy.build());
    }
  }

  /** The file is hex digits. Whatever an editor or a mail program adds to them is skipped. */
  private byte[] collected() throws IOException {
    if (file == null || !Files.exists(file)) {
      return new byte[0];
    } else if (!Files.isRegularFile(file) || Files.size(file) > MAX_FILE_BYTES) {
      throw new IllegalArgumentException("it is not a small file");
    }
    String digits = Files.readString(file, ISO_8859_1).replaceAll("\\P{XDigit}", "");
    if (digits.isEmpty()) {
      throw new IllegalArgumentException("it has no signature");
    }
    return HexFormat.of().parseHex(digits);
  }

  private void passOn(byte[] approval, int missing) throws IOException {
    if (file == null) {
      throw new CommandFailure(
          "the change needs " + missing + " more of the managers; add --approvals FILE");
    }
    try (PendingFile out = new PendingFile(file, true)) {
      out.writer().write(HexFormat.of().formatHex(approval) + "\n");
      out.commit();
    }
    EtcdCommand.say(
        spec, "Nothing is changed yet: pass %s on to %d more of the managers.", file, missing);
  }
}
