package dev.lockstep.launch;

import dev.lockstep.config.DurableFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * An operator's options for Java, which the folder of a process remembers in {@value #FILE}. That
 * is a file of its own, because earlier releases refuse unknown keys in {@code replica.yaml}. The
 * script {@code lockstep} reads it by the same rules.
 */
@NullMarked
public record JavaOptions(List<String> words) {
  /** Names the folder in which a process is to record {@link #VARIABLE}. */
  public static final String FOLDER_VARIABLE = "LOCKSTEP_JAVA_FOLDER";

  public static final String VARIABLE = "LOCKSTEP_JAVA_OPTS";
  public static final String FILE = "java-options";

  private static final Predicate<String> HEAP =
      Pattern.compile("-Xmx.*|-XX:Max(HeapSize|RAMPercentage|RAMFraction)=.*").asMatchPredicate();
  private static final Predicate<String> COLLECTOR =
      Pattern.compile("-XX:\\+Use\\w+GC").asMatchPredicate();
  private static final Predicate<String> SIZING = Pattern.compile("-Xm|NewSize|RAM").asPredicate();

  /** What the script adds unless the operator sizes the heap. */
  private static final List<String> FIRST_SIZES = List.of("-Xms96m", "-XX:NewSize=64m");

  public JavaOptions {
    words = List.copyOf(words);
  }

  /** Options that are separated by white space. */
  public static JavaOptions parse(String text) {
    return new JavaOptions(Stream.of(text.split("\\s+")).filter(word -> !word.isEmpty()).toList());
  }

  /** A heap of at least this size, in whole mebibytes. */
  public static JavaOptions ofHeap(long bytes) {
    return new JavaOptions(List.of("-Xmx" + (((bytes - 1) >> 20) + 1) + "m"));
  }

  /** What a folder remembers, which may be nothing. */
  public static JavaOptions read(Path folder) throws IOException {
    Path file = folder.resolve(FILE);
    return Files.exists(file)
        ? parse(
            new String(Files.readAllBytes(file), StandardCharsets.UTF_8).replaceAll("(?m)^#.*", ""))
        : parse("");
  }

  public void write(Path folder) throws IOException {
    DurableFile.write(
        folder.resolve(FILE),
        "# Java options for starts from this folder. A start with "
            + VARIABLE
            + " changes them.\n"
            + this
            + "\n");
  }

  /** Records the heap of a process whose folder remembers nothing, as under an earlier release. */
  static void keepHeap(ProcessHandle process, Path folder) throws IOException {
    JavaOptions heap =
        new JavaOptions(process.info().arguments().map(List::of).orElse(List.of())).heap();
    if (!heap.words.isEmpty() && !Files.exists(folder.resolve(FILE))) {
      heap.write(folder);
    }
  }

  /** Those that bound the heap. */
  JavaOptions heap() {
    return new JavaOptions(words.stream().filter(HEAP).toList());
  }

  /**
   * What the folder remembers after a start. Given options replace these, but the heap stays until
   * another one is named.
   *
   * @param own all options of the JVM that starts the process
   * @param given the value of {@link #VARIABLE}, if it is set
   */
  JavaOptions next(List<String> own, @Nullable String given) {
    JavaOptions named = new JavaOptions(own).heap();
    return new JavaOptions(
        Stream.concat(
                (given == null ? this : parse(given)).words.stream().filter(HEAP.negate()),
                (named.words.isEmpty() ? heap() : named).words.stream())
            .toList());
  }

  /**
   * All options of a start from a folder that remembers these: the JVM's own, which include the
   * given ones, without the script's defaults that contradict what is recalled.
   */
  List<String> command(List<String> own, @Nullable String given) {
    boolean hasHeap = own.stream().anyMatch(HEAP);
    List<String> recalled =
        words.stream().filter(each -> HEAP.test(each) ? !hasHeap : given == null).toList();
    boolean hasCollector = recalled.stream().anyMatch(COLLECTOR);
    boolean isSized = recalled.stream().anyMatch(SIZING);
    return Stream.concat(
            own.stream()
                .filter(each -> !(hasCollector && COLLECTOR.test(each)))
                .filter(each -> !(isSized && FIRST_SIZES.contains(each))),
            recalled.stream())
        .toList();
  }

  @Override
  public String toString() {
    return String.join(" ", words);
  }
}
