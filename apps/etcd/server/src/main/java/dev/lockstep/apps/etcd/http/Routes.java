package dev.lockstep.apps.etcd.http;

import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/** The paths under which etcd serves the JSON form of its gRPC methods. */
@NullMarked
final class Routes {
  private static final List<String> PREFIXES = List.of("/v3/", "/v3beta/");

  /** All other paths are the names of the service and the method, in lower case. */
  private static final Map<String, List<String>> IRREGULAR =
      Map.ofEntries(
          Map.entry("KV/Compact", List.of("kv/compaction")),
          Map.entry("Watch/Watch", List.of("watch")),
          Map.entry("Lease/LeaseGrant", List.of("lease/grant")),
          Map.entry("Lease/LeaseKeepAlive", List.of("lease/keepalive")),
          Map.entry("Lease/LeaseRevoke", List.of("lease/revoke", "kv/lease/revoke")),
          Map.entry("Lease/LeaseTimeToLive", List.of("lease/timetolive", "kv/lease/timetolive")),
          Map.entry("Lease/LeaseLeases", List.of("lease/leases", "kv/lease/leases")),
          Map.entry("Cluster/MemberList", List.of("cluster/member/list")),
          Map.entry("Auth/AuthStatus", List.of("auth/status")));

  private Routes() {}

  static Map<String, ServerMethodDefinition<?, ?>> of(List<ServerServiceDefinition> services) {
    Map<String, ServerMethodDefinition<?, ?>> routes = new HashMap<>();
    for (ServerServiceDefinition service : services) {
      for (ServerMethodDefinition<?, ?> method : service.getMethods()) {
        String fullName = method.getMethodDescriptor().getFullMethodName();
        String name = fullName.substring(fullName.lastIndexOf('.') + 1);
        for (String path : IRREGULAR.getOrDefault(name, List.of(name.toLowerCase(Locale.ROOT)))) {
          PREFIXES.forEach(prefix -> routes.put(prefix + path, method));
        }
      }
    }
    return routes;
  }
}
