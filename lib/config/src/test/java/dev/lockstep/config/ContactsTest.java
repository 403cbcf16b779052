package dev.lockstep.config;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.crypto.ClusterTrust;
import dev.lockstep.crypto.ClusterVerifier;
import dev.lockstep.crypto.ReplicaCredentials;
import dev.lockstep.crypto.ReplicaSigner;
import dev.lockstep.protocol.rules.ViewChangeRule;
import dev.lockstep.protocol.view.ViewChange;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Which of cluster.yaml and the view wins. */
class ContactsTest {
  private static final byte[] STATEMENT = {1};

  private final ReplicaCredentials joiner = ReplicaCredentials.generate("joiner");
  private ClusterTrust trust;
  private ClusterVerifier verifier;

  /** The view has the joiner at port 7010, and the file has these keys at port 7020. */
  private Contacts follow(ReplicaCredentials inFile) {
    ClusterKeys keys = ClusterKeys.generate(1);
    ClusterConfig file =
        ClusterConfig.builder("test")
            .hosts(keys, List.of("127.0.0.1"), 7000)
            .managers(List.of(keys.manager()), 1)
            .build()
            .withJoined(ClusterConfig.Member.of(1, inFile, "127.0.0.1", 7020, 7021));
    trust = file.trust();
    verifier = file.verifier();
    Contacts contacts = new Contacts(file, trust, verifier);
    ViewChange change =
        ViewChange.of(file.view())
            .withLearner(
                Contact.toView(ClusterConfig.Member.of(1, joiner, "127.0.0.1", 7010, 7011)));
    contacts.follow(ViewChangeRule.STANDARD.next(change, file.view(), 1, 0));
    contacts.update(file);
    return contacts;
  }

  private int replicaOf(ReplicaCredentials credentials) {
    return trust.replicaOf(credentials.tlsCertificate().getPublicKey().getEncoded());
  }

  @Test
  void theViewWinsForTheAddress() {
    assertThat(follow(joiner).of(List.of(1)).map(ClusterConfig.Member::peerPort))
        .containsExactly(7010);
  }

  @Test
  void theFileWinsForTheTlsKey() {
    ReplicaCredentials renewed = joiner.withNewTlsKey();
    follow(renewed);
    assertThat(replicaOf(renewed)).isEqualTo(1);
    assertThat(replicaOf(joiner)).isEqualTo(-1);
  }

  @Test
  void anEntryWithAnotherSigningKeyThanTheViewsCountsForNothing() {
    ReplicaCredentials stale = ReplicaCredentials.generate("never-joined");
    follow(stale);
    assertThat(replicaOf(joiner)).isEqualTo(1);
    assertThat(replicaOf(stale)).isEqualTo(-1);
    assertThat(verifier.replica(1, STATEMENT, new ReplicaSigner(joiner).sign(STATEMENT))).isTrue();
    assertThat(verifier.replica(1, STATEMENT, new ReplicaSigner(stale).sign(STATEMENT))).isFalse();
  }
}
