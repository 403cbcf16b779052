package dev.lockstep.config;

import com.fasterxml.jackson.core.JacksonException;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLFactory;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.yaml.snakeyaml.error.MarkedYAMLException;

/**
 * Reads one of Lockstep's YAML files and checks its format version. A file without a {@code
 * version} key has version 1. Files are written in the oldest version that holds their content, so
 * that earlier releases can still read them.
 */
@NullMarked
public final class YamlDocument {
  /** The top-level key that holds the format version. */
  public static final String VERSION = "version";

  static final long MAX_BYTES = 1 << 20;
  private static final int SHORTEST_WRAP = 60;
  private static final Pattern QUOTED_OR_COMMENT =
      Pattern.compile("\"[^\"]*+\"|'[^']*+'|(?:^|(?<=[ \t]))#.*");
  private static final Pattern INVISIBLE = Pattern.compile("[[\\p{Zs}\\p{Cf}]&&[^ ]]");
  private static final Pattern TAB_INDENT = Pattern.compile("[ -]*+\t\\s*+[^#\\s].*");

  private YamlDocument() {}

  /**
   * Returns the file's top-level mapping.
   *
   * @param newest the highest format version that the caller understands
   * @throws IOException with one sentence that names the file and what is wrong
   */
  public static ObjectNode read(Path file, int newest) throws IOException {
    String text = text(file);
    List<String> lines = text.lines().toList();
    for (int i = 0; i < lines.size(); i++) {
      refuseInvisible(file + ", line " + (i + 1), lines.get(i));
    }
    JsonNode node;
    try {
      node =
          JsonMapper.builder(new YAMLFactory())
              .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
              .build()
              .readTree(text);
    } catch (JacksonException e) {
      throw new ConfigException(file + describe(e, lines) + wrapHint(lines), e);
    }
    if (!(node instanceof ObjectNode mapping)) {
      throw new ConfigException(
          file + " must hold keys and values, like 'id: 0'" + wrapHint(lines));
    }
    JsonNode version = mapping.get(VERSION);
    if (version != null) {
      checkVersion(file, version, newest);
    }
    return mapping;
  }

  private static String text(Path file) throws IOException {
    byte[] bytes;
    try {
      if (Files.isDirectory(file)) {
        throw new ConfigException(file + " is a folder but must be a file");
      } else if (Files.size(file) > MAX_BYTES) {
        throw new ConfigException(file + " is too long: more than 1 MiB");
      }
      bytes = Files.readAllBytes(file);
    } catch (NoSuchFileException e) {
      throw new ConfigException("there is no file " + file, e);
    }
    try {
      String text = StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
      return text.indexOf(0xfeff) == 0 ? text.substring(1) : text;
    } catch (CharacterCodingException e) {
      throw new ConfigException(file + " is not valid UTF-8; save it in that encoding", e);
    }
  }

  /** Such characters come from web pages and word processors. YAML reads them as letters. */
  private static void refuseInvisible(String place, String line) throws ConfigException {
    if (!INVISIBLE.matcher(line).find()) {
      return;
    }
    String bare = QUOTED_OR_COMMENT.matcher(line).replaceAll("");
    Matcher found = INVISIBLE.matcher(bare);
    int colon = bare.indexOf(':');
    while (found.find()) {
      boolean insideValue =
          colon >= 0
              && found.start() > colon
              && found.end() < bare.length()
              && Character.isLetter(bare.charAt(found.start() - 1))
              && Character.isLetterOrDigit(bare.charAt(found.end()));
      if (!insideValue) {
        int character = bare.codePointAt(found.start());
        throw new ConfigException(
            String.format(
                "%s has the invisible character U+%04X (%s); remove it or use a plain space",
                place, character, Character.getName(character).toLowerCase(Locale.ROOT)));
      }
    }
  }

  /**
   * Names wrapping if a long line is followed by an unindented one that is no key, comment or list
   * item.
   */
  private static String wrapHint(List<String> lines) {
    boolean wrapped =
        IntStream.range(1, lines.size())
            .anyMatch(at ->
                lines.get(at - 1).length() >= SHORTEST_WRAP
                    && !lines.get(at).matches("|[#-].*|\\s*[\\w\"][\\w\".-]*:( .*)?|\\s\\s.*"));
    return wrapped
        ? "; its long lines seem wrapped, as by a mail program, so get it as an attachment"
        : "";
  }

  private static String describe(JacksonException e, List<String> lines) {
    int line = e.getLocation() == null ? 0 : e.getLocation().getLineNr();
    String problem = e.getOriginalMessage();
    if (e.getCause() instanceof MarkedYAMLException marked && marked.getProblemMark() != null) {
      line = marked.getProblemMark().getLine() + 1;
      problem = marked.getProblem();
    }
    String place = line < 1 ? "" : ", line " + line;
    if (line >= 1 && line <= lines.size() && TAB_INDENT.matcher(lines.get(line - 1)).matches()) {
      return place + " is indented with a tab; use spaces";
    }
    return place
        + " is not valid YAML: "
        + (problem == null ? "it cannot be read" : problem.strip().lines().findFirst().orElse(""));
  }

  private static void checkVersion(Path file, JsonNode version, int newest) throws ConfigException {
    if (!version.isIntegralNumber() || version.bigIntegerValue().signum() < 1) {
      throw new ConfigException(
          file + ": version is " + version + " but must be a whole number, at least 1");
    }
    if (!version.canConvertToInt() || version.intValue() > newest) {
      throw new ConfigException(
          file
              + " has format version "
              + version
              + ", but this release of Lockstep reads up to version "
              + newest
              + "; use the newer release that wrote it");
    }
  }
}
