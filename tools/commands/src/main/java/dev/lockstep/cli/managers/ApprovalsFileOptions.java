package dev.lockstep.cli.managers;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.lockstep.cli.PendingFile;
import dev.lockstep.config.ManagerApprovals;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** {@link ApprovalOptions} for the commands that had the option {@code --approvals} before. */
@NullMarked
public final class ApprovalsFileOptions extends ApprovalOptions {
  private static final int MAX_FILE_BYTES = 64 << 10;

  @Option(
      names = "--approvals",
      paramLabel = "FILE",
      description =
          "Deprecated; use --propose. Each manager runs the same command, and passes this file of signatures on. The last one makes the change.")
  private @Nullable Path file;

  /** Made by picocli. */
  public ApprovalsFileOptions() {}

  /** Whether {@code --approvals} is given. */
  public boolean hasFile() {
    return file != null;
  }

  @Override
  byte @Nullable [] collect(
      ManagerApprovals managers, byte[] statement, byte[] own, PrintWriter out) throws IOException {
    if (file == null) {
      return own;
    }
    byte[] approval;
    try {
      approval =
          managers.merge(
              statement, List.of(managers.extend(statement, read(file), List.of()), own));
    } catch (IllegalArgumentException e) {
      throw new IOException(
          file + " does not hold approvals of this change, or another change came first", e);
    }
    if (managers.missing(approval) == 0) {
      return approval;
    }
    try (PendingFile passed = new PendingFile(file, true)) {
      passed.writer().write(HexFormat.of().formatHex(approval) + "\n");
      passed.commit();
    }
    out.printf(
            "Nothing is changed yet: pass %s on to %d more of the managers.%n",
            file, managers.missing(approval))
        .flush();
    return null;
  }

  /** The file is hex digits. Whatever an editor or a mail program adds to them is skipped. */
  private static byte[] read(Path file) throws IOException {
    if (!Files.exists(file)) {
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
}
