package dev.lockstep.apps.etcd.gateway;

import dev.lockstep.apps.etcd.proto.Reply;
import dev.lockstep.apps.etcd.proto.ResponseHeader;
import org.jspecify.annotations.NullMarked;

/** How the gateway presents itself: as the first member, and the leader, of a cluster. */
@NullMarked
record Identity(long clusterId, long memberId) {
  static final long TERM = 1;

  ResponseHeader header(long revision) {
    return ResponseHeader.newBuilder()
        .setClusterId(clusterId)
        .setMemberId(memberId)
        .setRevision(revision)
        .setRaftTerm(TERM)
        .build();
  }

  ResponseHeader header(Reply reply) {
    return header(reply.getRevision());
  }
}
