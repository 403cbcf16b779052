package dev.lockstep.protocol.replica.requests;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaFieldAccess;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** Many classes read what is known of a request; who writes what is fixed. */
class PooledRequestTest {
  private static final Set<String> QUEUES =
      Set.of("PendingRequests", "ClientQueue", "SessionLane", "BatchInTheMaking");

  private static final Map<String, Set<String>> FIELDS =
      Map.of(
          "RequestPool", Set.of("request", "authentic", "direct", "replier"),
          "Vouches", Set.of("vouchers"),
          "Sponsors", Set.of("sponsor", "sponsoredSinceMicros"),
          "Pins", Set.of("pins", "pinnedAt", "votedAt"),
          "queues",
              Set.of(
                  "queue", "lane", "variant", "inFlight", "pendingSinceMicros", "readySinceMicros"),
          "Deadlines", Set.of("restarts"),
          "Forwarding", Set.of("forwardedAtMicros"));

  @Test
  void eachFieldHasItsWriter() {
    Map<String, Set<String>> written = new TreeMap<>();
    new ClassFileImporter()
            .withImportOption(new ImportOption.DoNotIncludeTests())
            .importPackages(PooledRequest.class.getPackageName())
            .get(PooledRequest.class)
            .getFieldAccessesToSelf()
            .stream()
            .filter(access -> access.getAccessType() == JavaFieldAccess.AccessType.SET)
            .filter(access -> !access.getOriginOwner().isEquivalentTo(PooledRequest.class))
            .forEach(access -> {
              String writer = access.getOriginOwner().getSimpleName();
              written
                  .computeIfAbsent(
                      QUEUES.contains(writer) ? "queues" : writer, any -> new TreeSet<>())
                  .add(access.getTarget().getName());
            });
    assertThat(written).isEqualTo(FIELDS);
  }
}
