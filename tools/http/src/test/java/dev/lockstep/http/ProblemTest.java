package dev.lockstep.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.api.CommandThrewException;
import dev.lockstep.typed.RefusedException;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ProblemTest {
  @ParameterizedTest
  @CsvSource({"too-low,422", "not-found,404", "invalid-argument,400", "service-threw,500"})
  void typedRefusalInAnyRouteKeepsItsCode(String code, int status) {
    Response response =
        Problem.of(new CompletionException(new RefusedException(code, "the reason"))).response();
    assertThat(response.status).isEqualTo(status);
    assertThat(response.body).asString().contains(code, "the reason", "not_executed");
  }

  @Test
  void anExceptionIsFinalWithAKeyToo() {
    Problem threw = Problem.of(new CommandThrewException("Some")).ofKeyedRequest();
    assertThat(threw.response().body).asString().contains("\"retrySafe\":false");
  }
}
