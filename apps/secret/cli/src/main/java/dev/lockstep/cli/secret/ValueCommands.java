package dev.lockstep.cli.secret;

import dev.lockstep.apps.secret.SecretClient;
import dev.lockstep.apps.secret.SecretClient.PutOption;
import dev.lockstep.apps.secret.SecretInfo;
import dev.lockstep.cli.Text;
import dev.lockstep.cli.options.ClientNames;
import dev.lockstep.client.ServiceProxy;
import dev.lockstep.crypto.Terminals;
import java.io.Console;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands that write, read and delete a value. No value is ever an argument. */
@NullMarked
final class ValueCommands {
  private ValueCommands() {}

  static Set<PutOption> options(boolean coOwner, boolean newValue) {
    return Stream.of(PutOption.values())
        .filter(each -> each == PutOption.CO_OWNER ? coOwner : newValue)
        .collect(Collectors.toSet());
  }

  static void requireNew(Path file) throws IOException {
    if (Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
      throw new IOException(file + " exists already; choose a new file");
    }
  }

  static void writePrivate(Path file, byte[] value) throws IOException {
    if (file.getFileSystem().supportedFileAttributeViews().contains("posix")) {
      Files.createFile(
          file, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
    }
    Files.write(
        file, value, StandardOpenOption.CREATE, StandardOpenOption.WRITE, StandardOpenOption.SYNC);
  }

  @Command(
      name = "put",
      description = {
        "Create a secret that this client owns, or replace its value.",
        "The value has at most 64 KiB, and is kept byte for byte. A terminal asks for one line, without an echo."
      })
  static final class Put extends StoreCommand.Named {
    @Parameters(
        index = "2",
        arity = "0..1",
        paramLabel = "FILE",
        description = "Holds the value (default: standard input).")
    private @Nullable Path file;

    @Option(
        names = "--reader",
        paramLabel = "CLIENT",
        split = ",",
        description = "Adds a reader. " + ClientNames.HELP)
    private List<String> readers = new ArrayList<>();

    @Option(
        names = "--co-owner",
        description =
            "Replace a secret that another client created. Its owners and readers can read the new value.")
    private boolean coOwner;

    @Option(
        names = "--new-value",
        description =
            "State that this value was never sent to the group, not even in a put that failed. Earlier, lower thresholds then do not count for it.")
    private boolean newValue;

    @Option(
        names = "--if-version",
        paramLabel = "N",
        description = "Write only if the secret has this version; 0 if it must have no value.")
    private @Nullable Long expected;

    @Override
    void run(SecretClient secrets, ServiceProxy proxy, PrintWriter out) throws IOException {
      List<UUID> added = new ArrayList<>();
      for (String reader : readers) {
        added.add(ClientNames.identity(directory(), reader));
      }
      byte[] value = value();
      if (value.length == 0) {
        throw new IOException(
            "the value is empty, so nothing was written; 'lockstep secret delete' removes a secret");
      }
      SecretInfo info =
          secrets.putIf(
              version -> expected == null || version == expected,
              name,
              value,
              added,
              options(coOwner, newValue));
      out.println(ShareCommands.describeWrite(info, proxy));
    }

    private byte[] value() throws IOException {
      Console terminal = Terminals.console();
      if (file == null && terminal != null) {
        char[] typed = terminal.readPassword("Value: ");
        return typed == null ? new byte[0] : new String(typed).getBytes(StandardCharsets.UTF_8);
      } else if (file == null) {
        return System.in.readNBytes(SecretClient.MAX_VALUE_BYTES + 1);
      } else if (!Files.isReadable(file) || Files.isDirectory(file)) {
        // The argument is not repeated, because it may be the value itself.
        throw new IOException(
            "FILE is not a readable file; a value comes from a file or from standard input, never from an argument");
      }
      try (InputStream in = Files.newInputStream(file)) {
        return in.readNBytes(SecretClient.MAX_VALUE_BYTES + 1);
      }
    }
  }

  @Command(
      name = "get",
      description = "Write the value of a secret to standard output. The group records the read.")
  static final class Get extends StoreCommand.Named {
    @Option(
        names = "--out",
        paramLabel = "FILE",
        description = "Write it to this new file, which only you can read.")
    private @Nullable Path file;

    @Override
    void run(SecretClient secrets, ServiceProxy proxy, PrintWriter out) throws IOException {
      if (file != null) {
        requireNew(file);
      }
      byte[] value = secrets.get(name);
      if (file != null) {
        writePrivate(file, value);
      } else if (Terminals.isAttached()) {
        out.println(Text.harmless(new String(value, StandardCharsets.UTF_8).stripTrailing()));
      } else {
        // Unlike System.out, this stream reports a full disk.
        new FileOutputStream(FileDescriptor.out).write(value);
      }
    }
  }

  @Command(
      name = "delete",
      description = "Delete the value and the readers of a secret. Its history stays.")
  static final class Delete extends StoreCommand.Named {
    @Override
    void run(SecretClient secrets, ServiceProxy proxy, PrintWriter out) {
      secrets.delete(name);
      out.println("Deleted " + name + ".");
    }
  }
}
