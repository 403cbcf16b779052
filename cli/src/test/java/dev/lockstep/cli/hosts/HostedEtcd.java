package dev.lockstep.cli.hosts;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.stream.Collectors;

/**
 * etcd with its defaults. Its client knows each new address at once, and tries the next member
 * after 300 ms.
 */
final class HostedEtcd extends HostedGroup {
  private int member;

  HostedEtcd(Hosts hosts) {
    super(hosts);
  }

  private static String peer(int host) {
    return "http://" + Hosts.name(host) + ":2380";
  }

  @Override
  List<String> command(int host) {
    // Go's own resolver would keep the hosts file for 5 s.
    return List.of(
        "env",
        "-i",
        "GODEBUG=netdns=cgo",
        "etcd",
        "--name=m" + host,
        "--data-dir=" + hosts.file("etcd-" + host),
        "--pre-vote",
        "--listen-peer-urls=http://0.0.0.0:2380",
        "--listen-client-urls=http://0.0.0.0:2379",
        "--advertise-client-urls=http://" + Hosts.name(host) + ":2379",
        "--initial-advertise-peer-urls=" + peer(host),
        "--initial-cluster="
            + ids().stream().map(id -> "m" + id + "=" + peer(id)).collect(Collectors.joining(",")));
  }

  @Override
  boolean write() {
    boolean isDone =
        http("http://" + hosts.address(member) + ":2379/v3/kv/put", "{\"key\": \"YQ==\"}", 300)
            .has("header");
    member = isDone ? member : (member + 1) % hosts.count();
    return isDone;
  }

  @Override
  JsonNode status(int host) {
    return http("http://" + Hosts.adminAddress(host) + ":2379/v3/maintenance/status", "{}", 1000);
  }

  @Override
  boolean isReady(int host) {
    return http("http://" + Hosts.adminAddress(host) + ":2379/health", "", 1000)
        .path("health")
        .asBoolean();
  }

  @Override
  int leader() {
    JsonNode leader = status(0).path("leader");
    return ids().stream()
        .filter(id -> status(id).path("header").path("member_id").equals(leader))
        .findFirst()
        .orElseThrow();
  }

  @Override
  long term() {
    return status(0).path("raftTerm").asLong();
  }
}
