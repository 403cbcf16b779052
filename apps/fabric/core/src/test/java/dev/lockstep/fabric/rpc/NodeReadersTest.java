package dev.lockstep.fabric.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.lockstep.fabric.config.ChannelConfig;
import dev.lockstep.fabric.deliver.Access;
import dev.lockstep.fabric.follow.NodeIdentity;
import dev.lockstep.fabric.sample.TestOrganizations;
import java.nio.file.Path;
import java.util.List;
import org.hyperledger.fabric.protos.common.Envelope;
import org.hyperledger.fabric.protos.common.Status;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NodeReadersTest {
  private static final ByteString TLS = ByteString.copyFromUtf8("certificate");

  private ChannelConfig config;
  private List<NodeIdentity> nodes;

  @Test
  void anOrganizationReadsWhileItHasANodeOrIsInTheChannel(@TempDir Path folder) throws Exception {
    TestOrganizations organizations = new TestOrganizations(folder, 5);
    config = ChannelConfig.ofBlock(organizations.genesis("one", List.of(1, 2, 3, 4)));
    nodes = List.of(NodeIdentity.of(0, organizations.orderer(0)));
    Envelope leaving = GrpcNodeSource.seek(organizations.orderer(0), TLS, "one", 0, false);
    Envelope member = GrpcNodeSource.seek(organizations.orderer(1), TLS, "one/frontend", 0, false);
    Envelope unsigned = leaving.toBuilder().clearSignature().build();
    NodeReaders readers = new NodeReaders(channel -> channel.equals("one") ? config : null);
    assertThat(readers.open(member, TLS).status()).isEqualTo(Status.FORBIDDEN);

    readers.allow(() -> nodes);
    Access.Permission stream = readers.open(leaving, TLS).permission();
    assertThat(stream.isGranted()).isTrue();
    assertThat(readers.open(unsigned, TLS).status()).isEqualTo(Status.FORBIDDEN);
    nodes = List.of();
    assertThat(stream.isGranted()).isFalse();
    assertThat(readers.open(leaving, TLS).status()).isEqualTo(Status.FORBIDDEN);
    assertThat(readers.open(member, TLS).status()).isEqualTo(Status.SUCCESS);
    assertThat(readers.open(member, TLS.concat(TLS)).status()).isEqualTo(Status.FORBIDDEN);

    readers.allowAll();
    assertThat(readers.open(unsigned, TLS).status()).isEqualTo(Status.SUCCESS);
  }
}
