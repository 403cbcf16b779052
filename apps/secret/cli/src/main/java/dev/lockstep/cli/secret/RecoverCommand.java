package dev.lockstep.cli.secret;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.lockstep.apps.secret.Recovery;
import dev.lockstep.apps.secret.SecretException;
import dev.lockstep.apps.secret.SecretService;
import dev.lockstep.cli.CommandFailure;
import dev.lockstep.cli.backup.BackupState;
import dev.lockstep.cli.backup.ReplayedBackup;
import dev.lockstep.cli.input.InputText;
import dev.lockstep.crypto.ReplicaCredentials;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The {@code lockstep secret recover} command. */
@Command(
    name = "recover",
    description = {
      "Get a secret's value from a backup and the signing keys of enough of its members, without a group.",
      "The recipient makes a key with --new-key. Each holder seals its share with --signing-key and --for. The recipient combines them with --recipient-key and --share. Whoever has enough signing keys can give them all at once instead."
    },
    sortOptions = false,
    mixinStandardHelpOptions = true)
@NullMarked
final class RecoverCommand implements Callable<Integer> {
  private static final int FILE_BYTES = 4096;

  @Parameters(
      index = "0",
      paramLabel = "BACKUP",
      description = "The folder that 'lockstep backup' wrote. Everybody needs the same.")
  private Path backup;

  @Parameters(index = "1", paramLabel = "NAME", description = "The name of the secret.")
  private String name;

  @Option(names = "--new-key", description = "Write a recipient's key, and print its public half.")
  private boolean makesKey;

  @Option(
      names = "--signing-key",
      paramLabel = "FILE",
      description = "A member's signing-key.pem. May be repeated.")
  private List<Path> holders = new ArrayList<>();

  @Option(
      names = "--for",
      paramLabel = "PUBLIC",
      description =
          "Write that member's share for this recipient. Confirm the key with the recipient in person.")
  private @Nullable String recipient;

  @Option(names = "--recipient-key", paramLabel = "FILE", description = "The recipient's key.")
  private @Nullable Path key;

  @Option(
      names = "--share",
      paramLabel = "FILE",
      description = "A share for that key. May be repeated.")
  private List<Path> shares = new ArrayList<>();

  @Option(
      names = "--until",
      paramLabel = "INSTANCE",
      description = "Take the value as it was after this instance.")
  private @Nullable Long until;

  @Option(
      names = "--out",
      paramLabel = "FILE",
      required = true,
      description = "The new file for the key, the share or the value. Only you can read it.")
  private Path file;

  @Spec private CommandSpec spec;

  @Override
  public Integer call() throws IOException {
    checkOptions();
    ValueCommands.requireNew(file);
    BackupState state = ReplayedBackup.open(backup, until);
    if (!state.cluster().parameters().containsKey(SecretApplication.MARK)) {
      throw new IOException(backup + " is no backup of a group for secrets");
    }
    PrintWriter out = spec.commandLine().getOut();
    try {
      out.println(state.provenance());
      Recovery secret = state.read(SecretService::new, host -> new Recovery(host, name));
      out.printf(
          "Version %d of %s needs the shares of %d of replicas %s.%n",
          secret.info().version(), name, secret.info().threshold(), secret.info().holders());
      out.println(step(secret));
    } catch (SecretException e) {
      throw new CommandFailure(String.valueOf(e.getMessage()));
    } finally {
      out.flush();
    }
    return 0;
  }

  private void checkOptions() {
    boolean combines = key != null || !shares.isEmpty();
    boolean fits;
    if (makesKey) {
      fits = !combines && recipient == null && holders.isEmpty();
    } else if (recipient != null) {
      fits = !combines && holders.size() == 1;
    } else {
      fits = combines ? key != null && !shares.isEmpty() : !holders.isEmpty();
    }
    if (!fits) {
      throw new ParameterException(
          spec.commandLine(),
          "give --new-key, or one --signing-key with --for, or --recipient-key with --share, or several --signing-key");
    } else if (recipient != null && !recipient.matches("\\p{XDigit}{64}")) {
      throw new ParameterException(
          spec.commandLine(), "--for takes the 64 hexadecimal digits that --new-key printed");
    }
  }

  private String step(Recovery secret) throws IOException {
    byte[] own = key == null ? newKey() : read(key);
    if (own.length != Recovery.KEY_BYTES) {
      throw new IOException(key + " is not what --new-key wrote");
    }
    if (makesKey) {
      write(own);
      return "Keep "
          + file
          + " to yourself. Give the holders this: --for "
          + HexFormat.of().formatHex(Recovery.publicKey(own));
    } else if (recipient != null) {
      write(seal(secret, holders.get(0), HexFormat.of().parseHex(recipient)));
      return "Send " + file + " to the recipient.";
    }
    for (Path holder : holders) {
      secret.add(seal(secret, holder, Recovery.publicKey(own)), own);
    }
    for (Path share : shares) {
      if (!secret.add(read(share), own)) {
        throw new IOException(share + " is no share of this version of " + name + " for this key");
      }
    }
    ValueCommands.writePrivate(file, secret.value());
    return "The value is in " + file + ".";
  }

  private static byte[] newKey() {
    byte[] made = new byte[Recovery.KEY_BYTES];
    new SecureRandom().nextBytes(made);
    return made;
  }

  private static byte[] seal(Recovery secret, Path holder, byte[] to) throws IOException {
    return secret
        .seal(ReplicaCredentials.withSigningKey(holder, "holder"), to)
        .orElseThrow(() ->
            new IOException(
                holder
                    + " is not the key of one of replicas "
                    + secret.info().holders()
                    + ", or the recipient's key is invalid"));
  }

  private void write(byte[] bytes) throws IOException {
    ValueCommands.writePrivate(file, (HexFormat.of().formatHex(bytes) + "\n").getBytes(US_ASCII));
  }

  /** Mail programs and editors add line breaks and byte order marks. */
  private static byte[] read(Path hex) throws IOException {
    try (InputText text = new InputText(hex, UTF_8)) {
      String digits = text.start().replaceAll("(?U)\\s", "");
      if (digits.length() > FILE_BYTES
          || digits.length() % 2 != 0
          || !digits.matches("\\p{XDigit}+")) {
        throw new IOException(
            hex + " is not the line of hexadecimal digits that 'secret recover' wrote");
      }
      return HexFormat.of().parseHex(digits);
    }
  }
}
