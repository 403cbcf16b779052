package dev.lockstep.typed;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * The methods and event logs of a typed service in one version, for programs that lack its
 * interface.
 */
@NullMarked
public record ServiceDescription(
    int version, List<Operation> operations, @Since(2) List<Log> logs) {
  private static final byte[] QUESTION = "\0lockstep: describe the typed service".getBytes(UTF_8);
  private static final Codec CODEC = Codecs.of(ServiceDescription.class, "");

  /** A method, with the OpenAPI schemas of its argument and result as JSON text. */
  public record Operation(
      String name, boolean isRead, Optional<String> argument, Optional<String> result) {}

  /** An {@link EventLog}, with the OpenAPI schema of its events as JSON text. */
  public record Log(String name, String event) {}

  /** A service without event logs. */
  public ServiceDescription(int version, List<Operation> operations) {
    this(version, operations, List.of());
  }

  /** The direct query that a typed service answers with its description. */
  public static byte[] question() {
    return QUESTION.clone();
  }

  /** Empty for the answer of any other service. One replica may lie, so believe f+1 equal ones. */
  public static Optional<ServiceDescription> decode(byte[] answer) {
    try {
      return Optional.of((ServiceDescription) CanonicalJson.read(answer, 0, CODEC, Codec.CLIENT));
    } catch (Mismatch e) {
      return Optional.empty();
    }
  }

  /** Without logs it has the bytes that replicas of release 0.5 give. */
  byte[] encode() {
    return CanonicalJson.write("", CODEC, this, logs.isEmpty() ? 1 : 2);
  }

  /** The method of this name. */
  public Optional<Operation> find(String name) {
    return operations.stream().filter(each -> each.name.equals(name)).findFirst();
  }
}
