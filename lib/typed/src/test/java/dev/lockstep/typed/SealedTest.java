package dev.lockstep.typed;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.lockstep.api.Enrolment;
import dev.lockstep.api.InvocationException;
import dev.lockstep.api.Invoker;
import dev.lockstep.api.Replier;
import dev.lockstep.api.Sealer;
import dev.lockstep.api.ServiceHost;
import dev.lockstep.testkit.TestContexts;
import dev.lockstep.testkit.TestHost;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class SealedTest {
  record Person(String name, int age) {}

  record File(String id, Sealed<Person> person, Optional<Sealed<String>> note) {}

  interface Files {
    void put(File file);

    void invent(String id);

    @Read
    File get(String id);
  }

  static final class Service extends TypedService implements Files {
    private final StoredMap<String, File> files = map("files", String.class, File.class);
    private final EventLog<File> log = eventLog("log", File.class, 10, any -> true);
    private final Topic<File> stored = topic("stored", File.class);

    Service(ServiceHost host) {
      super(host, Files.class);
    }

    @Override
    public void put(File file) {
      require(file.person().value().isEmpty(), "seen", "the service can read it");
      files.put(file.id(), file);
      log.append(file);
      stored.push(caller(), file);
    }

    @Override
    public void invent(String id) {
      files.put(id, new File(id, Sealed.forOrganisations(ADA), Optional.empty()));
    }

    @Override
    public File get(String id) {
      return files.get(id).orElseThrow();
    }
  }

  private static final Person ADA = new Person("Ada", 36);

  private final TestHost host = new TestHost(Map.of());
  private final Service service = new Service(host);
  private final TestContexts contexts = new TestContexts();
  private final Files acme = client("acme");
  private final SealedCalls put =
      SealedCalls.of(TypedMethod.allOf(Files.class).get("put").operation(1));

  @AfterEach
  void close() {
    host.close();
  }

  private Invoker invoker(String organisation) {
    return contexts.invoker(service, Enrolment.of(organisation, "clerk", "writer"));
  }

  private Files client(String organisation) {
    return TypedClient.of(Files.class, invoker(organisation)).service();
  }

  private static File file(Sealed<Person> person) {
    return new File("f", person, Optional.empty());
  }

  private static byte[] putting(String person) {
    return ("put {\"id\":\"f\",\"person\":" + person + "}").replace('\'', '"').getBytes(UTF_8);
  }

  @Test
  void onlyItsReadersOpenAValueInResultsEventsAndPushes() {
    List<File> pushed = new ArrayList<>();
    TypedPushes pushes = new TypedPushes(invoker("acme")).on("stored", File.class, pushed::add);
    Replier.Outbox outbox = (client, message) -> pushes.onPush(0, 0, 0, message);
    TypedClient.of(
            Files.class,
            contexts.invoker(
                service, contexts.enrol(Enrolment.of("acme", "clerk", "writer")), outbox))
        .service()
        .put(file(Sealed.forOrganisations(ADA, "globex")));
    assertThat(pushed.get(0).person().value()).contains(ADA);
    assertThat(client("globex").get("f").person().value()).contains(ADA);
    assertThat(
            EventReader.of("log", File.class, invoker("globex"))
                .page(0, 1)
                .join()
                .get(0)
                .value()
                .person()
                .value())
        .contains(ADA);
    Sealed<Person> closed = client("hooli").get("f").person();
    assertThat(closed.value()).isEmpty();
    assertThat(closed.author()).isEqualTo("acme");
    assertThat(closed.readers()).containsExactly("acme", "globex");
    assertThat(acme.get("f").toString()).doesNotContain("Ada");
  }

  @Test
  void erasureClosesOneSubject() {
    acme.put(new File("f", Sealed.forSubject(ADA, "1"), Optional.of(Sealed.forSubject("x", "2"))));
    contexts.erase("acme", "1");
    assertThat(acme.get("f").person().value()).isEmpty();
    assertThat(acme.get("f").note().orElseThrow().value()).contains("x");
    assertThatThrownBy(() -> acme.put(file(Sealed.forSubject(ADA, "1"))))
        .hasMessageContaining("erased");
  }

  @Test
  void aRepetitionAfterTheErasureDoesNotDenyTheFirstAttempt() {
    Files keyed = TypedClient.of(Files.class, invoker("acme")).withIdempotencyKey("k").service();
    contexts.erase("acme", "1");
    assertThatThrownBy(() -> keyed.put(file(Sealed.forSubject(ADA, "1"))))
        .hasMessageContaining("erased")
        .isInstanceOfSatisfying(
            InvocationException.class,
            e -> assertThat(e.outcome()).isEqualTo(InvocationException.Outcome.MAY_HAVE_EXECUTED));
  }

  @Test
  void onlyItsAuthorCanGiveAValueToTheGroup() {
    acme.put(file(Sealed.forOrganisations(ADA, "globex")));
    acme.put(acme.get("f"));
    Files globex = client("globex");
    assertThatThrownBy(() -> globex.put(globex.get("f")))
        .hasMessage("the field 'person' was sealed by another organisation than the caller's");
    assertThatThrownBy(() -> acme.invent("g")).hasMessageContaining("only a client can seal");
  }

  @Test
  void aValueThatDoesNotFitItsTypeStaysClosed() {
    Invoker author = invoker("acme");
    for (String junk : List.of("{", "7", "{\"age\":1.5,\"name\":\"A\"}", "[".repeat(200))) {
      Sealer.Box box =
          author
              .sealer()
              .seal(junk.getBytes(UTF_8), new Sealer.Audience(List.of(), Optional.empty()));
      TypedCalls.result(author.invokeOrdered(putting(SealedValueCodec.json(box))));
      assertThat(acme.get("f").person().value()).isEmpty();
    }
  }

  @Test
  void aPrivateValueInAWrongPlaceIsNotSent() {
    Invoker sealer = invoker("acme");
    String ada = "{'name':'Ada','age':36}";
    Map.of(
            ada,
            "'person.age' is unknown",
            "'Ada'",
            "must be a JSON object",
            "{'value':" + ada + "}",
            "either 'readers' or a 'subject'",
            "{'value':" + ada + ",'subject':'1','readers':['b']}",
            "either 'readers' or a 'subject'",
            "{'value':{'name':'Ada'},'readers':[]}",
            "'person.value.age' is missing",
            "{'value':" + ada + ",'readers':['a b']}",
            "names of organisations",
            "{'value':" + ada + ",'readers':[]},'nte':'Ada'",
            "'nte' is unknown",
            "{'value':" + ada,
            "not valid JSON")
        .forEach((person, reason) ->
            assertThatThrownBy(() -> put.seal(putting(person), sealer))
                .isInstanceOf(RefusedException.class)
                .hasMessageContaining(reason));
    SealedCalls earlier = SealedCalls.of(TypedMethod.allOf(Files.class).get("get").operation(1));
    assertThatThrownBy(() -> earlier.seal(putting("{'value':1,'readers':[]}"), sealer))
        .isInstanceOf(RefusedException.class);
    assertThatThrownBy(() ->
            TypedClient.of(Files.class, contexts.invoker(service))
                .service()
                .put(file(Sealed.forOrganisations(ADA))))
        .hasMessageContaining("no keys");
  }

  @Test
  void aRepetitionHasTheSameFormAndNoOtherCallHas() {
    Invoker sealer = invoker("acme");
    byte[] first = putting("{'value':{'name':'Ada','age':36},'readers':['b','c']}");
    byte[] form = put.normalForm(first, "k", sealer);
    assertThat(new String(form, UTF_8)).doesNotContain("Ada");
    assertThat(
            put.normalForm(
                putting("{'readers':['c','b'], 'value':{'age':36,'name':'Ada'}}"), "k", sealer))
        .isEqualTo(form);
    assertThat(put.normalForm(first, "other", sealer)).isNotEqualTo(form);
    assertThat(
            put.normalForm(
                putting("{'value':{'name':'Ada','age':37},'readers':['b','c']}"), "k", sealer))
        .isNotEqualTo(form);
  }

  record Nested(Sealed<File> file) {}

  @Test
  void sealedValuesDoNotNest() {
    assertThatThrownBy(() -> Codecs.of(Nested.class, ""))
        .hasMessageContaining("another sealed value");
  }
}
