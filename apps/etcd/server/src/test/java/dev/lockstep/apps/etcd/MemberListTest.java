package dev.lockstep.apps.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.apps.etcd.gateway.Gateway;
import dev.lockstep.apps.etcd.proto.ClusterGrpc;
import dev.lockstep.apps.etcd.proto.Member;
import dev.lockstep.apps.etcd.proto.MemberListRequest;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

class MemberListTest {
  @Test
  void eachAdvertisedGatewayIsAMember() throws IOException {
    try (DirectStore store = new DirectStore("1MiB")) {
      List<String> urls = List.of("http://127.0.0.1:1", "http://127.0.0.1:2");
      Connection first =
          store.connect(
              1, new Gateway.Options(Connection.anyPort().address(), null, String.join(",", urls)));
      List<Member> members =
          ClusterGrpc.newBlockingStub(first.channel)
              .memberList(MemberListRequest.getDefaultInstance())
              .getMembersList();
      assertThat(members).extracting(each -> each.getClientUrls(0)).isEqualTo(urls);
      assertThat(members).extracting(Member::getId).doesNotHaveDuplicates();
    }
  }
}
