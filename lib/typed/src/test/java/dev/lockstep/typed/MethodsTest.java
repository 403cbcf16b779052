package dev.lockstep.typed;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.lockstep.api.ServiceHost;
import dev.lockstep.testkit.TestContexts;
import dev.lockstep.testkit.TestHost;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongBinaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class MethodsTest {
  public interface Mail {
    String send(String to, @Param("text") String body, Optional<Long> ttl, @Since(2) int copies);

    @Read
    long echo(@Param("number") long number);

    default long twice(long number) {
      return 2 * echo(number);
    }

    @Read
    default long total() {
      return 0;
    }

    @Since(2)
    default void purge() {}
  }

  static final class MailService extends TypedService implements Mail {
    MailService(ServiceHost host) {
      super(host, Mail.class);
    }

    @Override
    public String send(String to, String body, Optional<Long> ttl, int copies) {
      return to + body + ttl.orElse(0L) + copies;
    }

    @Override
    public long echo(long number) {
      return number;
    }
  }

  interface SameNames {
    void add(long a, @Param("a") long b);
  }

  interface BadName {
    void add(@Param("a\"") long a);
  }

  interface LateTime {
    void add(long a, @Since(2) Instant at);
  }

  interface LateOnly {
    void add(@Since(2) long a);
  }

  private final TestHost host = new TestHost(Map.of());
  private final TestContexts contexts = new TestContexts();
  private final MailService service = new MailService(host);
  private final Mail mail = TypedClient.of(Mail.class, contexts.invoker(service)).service();

  @AfterEach
  void close() {
    host.close();
  }

  private String order(String command) {
    return new String(service.executeOrdered(command.getBytes(UTF_8), contexts.ordered()), UTF_8);
  }

  @Test
  void parametersAreOneObject() {
    assertThat(mail.send("a", "b", Optional.of(7L), 0)).isEqualTo("ab70");
    assertThat(order("send {\"to\":\"a\",\"text\":\"b\"}")).isEqualTo("ok \"ab00\"");
    assertThat(order("send {\"to\":\"a\"}"))
        .isEqualTo("refused invalid-argument the field 'text' is missing");
    assertThat(order("echo {\"number\":5}")).isEqualTo("ok 5");
    assertThatThrownBy(() -> mail.send(null, "", Optional.empty(), 0))
        .hasMessage("the field 'to' is null; use Optional");
  }

  @Test
  void parametersHaveTheShapeOfARecord() {
    TypedMethod echo = TypedMethod.allOf(Mail.class).get("echo");
    List<String> lines = new ArrayList<>();
    echo.describe(1, lines);
    assertThat(lines)
        .containsExactly(
            "echo: read",
            "echo argument: object",
            "echo argument.number: long",
            "echo result: long");
    assertThat(echo.operation(1).argument().orElseThrow()).contains("\"EchoArguments\"");
  }

  @Test
  void aLaterParameterWaitsForItsVersion() {
    assertThatThrownBy(() -> mail.send("a", "b", Optional.empty(), 3))
        .hasMessage("the field 'copies' is unknown in version 1 of the service");
    contexts.upgrade(service, service.version());
    assertThat(mail.send("a", "b", Optional.empty(), 3)).isEqualTo("ab03");
  }

  @Test
  void parametersThatCannotBeSentAreRefused() {
    // The JDK is compiled without the names of parameters.
    assertThatThrownBy(() -> TypedMethod.allOf(LongBinaryOperator.class))
        .hasMessageContainingAll("LongBinaryOperator.applyAsLong", "-parameters", "@Param");
    assertThatThrownBy(() -> TypedMethod.allOf(SameNames.class))
        .hasMessage("SameNames.add has two parameters named 'a'");
    assertThatThrownBy(() -> TypedMethod.allOf(BadName.class)).hasMessageContaining("ASCII");
    assertThatThrownBy(() -> TypedMethod.allOf(LateTime.class))
        .hasMessageContainingAll("'at'", "make it an Optional");
    assertThatThrownBy(() -> TypedMethod.allOf(LateOnly.class))
        .hasMessageContaining("needs @Param too");
  }

  @Test
  void aDefaultMethodRunsAtTheCallerUnlessItIsMarkedAsTheServices() {
    assertThat(mail.twice(4)).isEqualTo(8);
    assertThatThrownBy(mail::total)
        .isInstanceOf(UnsupportedOperationException.class)
        .hasMessageStartingWith("Mail.total has @Read or @Since");
    assertThatThrownBy(mail::purge).isInstanceOf(UnsupportedOperationException.class);
  }
}
