package dev.lockstep.typed;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.lockstep.api.Enrolment;
import dev.lockstep.api.ForbiddenException;
import dev.lockstep.api.Invoker;
import dev.lockstep.api.ServiceHost;
import dev.lockstep.testkit.TestContexts;
import dev.lockstep.testkit.TestHost;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class RolesTest {
  public interface Books {
    String post();

    @Read
    long count();

    @Role("auditor")
    void close();
  }

  public static final class BooksService extends TypedService implements Books {
    private final EventLog<String> posts = eventLog("posts", String.class, 10, reader -> true);

    public BooksService(ServiceHost host) {
      super(host, Books.class);
    }

    @Override
    public String post() {
      posts.append(enrolment().name());
      return enrolment().organisation() + "/" + enrolment().name();
    }

    @Override
    public long count() {
      return posts.last();
    }

    @Override
    public void close() {}
  }

  private final TestContexts contexts = new TestContexts();
  private final BooksService service = new BooksService(new TestHost(Map.of()));

  private static Books client(Invoker invoker) {
    return TypedClient.of(Books.class, invoker).service();
  }

  private Invoker as(String... roles) {
    return contexts.invoker(service, Enrolment.of("acme", "alice", roles));
  }

  private String served(String... roles) {
    Books books = client(as(roles));
    List<Runnable> calls =
        List.of(
            books::post,
            books::count,
            books::close,
            () ->
                as(roles)
                    .invokeUnordered(
                        TypedCalls.command(
                            EventLogs.READ,
                            "{\"log\":\"posts\",\"after\":0,\"limit\":1}".getBytes(UTF_8))));
    List<String> names = new ArrayList<>(List.of("post", "count", "close", "events"));
    for (int i = calls.size() - 1; i >= 0; i--) {
      try {
        calls.get(i).run();
      } catch (ForbiddenException e) {
        names.remove(i);
      }
    }
    return String.join(" ", names);
  }

  @Test
  void eachRoleCallsItsMethods() {
    assertThat(served()).isEmpty();
    assertThat(served("monitor")).isEmpty();
    assertThat(served("auditor")).isEqualTo("close");
    assertThat(served("reader")).isEqualTo("count events");
    assertThat(client(as("reader")).count()).as("refused calls change nothing").isZero();
    assertThat(served("writer")).isEqualTo("post count events");
    assertThat(served("admin")).isEqualTo("post count events");
  }

  @Test
  void aServiceSeesItsCaller() {
    assertThat(client(as("writer")).post()).isEqualTo("acme/alice");
  }

  @Test
  void withoutAPolicyNobodyHasARole() {
    assertThatThrownBy(client(contexts.invoker(service))::close)
        .isInstanceOf(RefusedException.class)
        .hasMessageContaining("role auditor");
  }
}
