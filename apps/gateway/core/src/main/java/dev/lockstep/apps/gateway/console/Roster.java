package dev.lockstep.apps.gateway.console;

import dev.lockstep.config.ClusterDirectory;
import dev.lockstep.config.ReplicaDirectory;
import dev.lockstep.config.ReplicaSettings;
import dev.lockstep.network.EmulatedWan;
import dev.lockstep.protocol.view.View;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/**
 * The group as its folder describes it.
 *
 * @param view the certified one if there is a client, and otherwise the folder's
 * @param hasClient whether all replicas are asked on their client ports
 * @param admins the admin endpoints that are known, by replica
 * @param sites by replica; the host where no site is named
 */
@NullMarked
record Roster(
    String name,
    String clusterId,
    View view,
    boolean hasClient,
    Map<Integer, InetSocketAddress> admins,
    Map<Integer, String> sites) {
  static Roster read(
      Path folder, Map<Integer, InetSocketAddress> givenAdmins, Map<Integer, String> givenSites)
      throws IOException {
    ClusterDirectory directory = ClusterDirectory.open(folder);
    Map<Integer, InetSocketAddress> admins = new TreeMap<>();
    for (Path replica : directory.replicas()) {
      if (Files.isReadable(replica)) {
        ReplicaSettings settings = ReplicaDirectory.openWithoutKeys(replica).settings();
        admins.put(
            settings.id(),
            InetSocketAddress.createUnresolved(settings.adminHost(), settings.adminPort()));
      }
    }
    admins.putAll(givenAdmins);
    EmulatedWan wan = EmulatedWan.readOrNull(folder);
    Map<Integer, String> sites = new TreeMap<>();
    directory
        .group()
        .forEach(member ->
            sites.put(member.id(), wan == null ? member.host() : wan.siteOf(member.id())));
    sites.putAll(givenSites);
    return new Roster(
        directory.cluster().name(),
        directory.cluster().id(),
        directory.view(),
        false,
        admins,
        sites);
  }

  /** The same group as a client knows it. */
  Roster inView(View certified) {
    return new Roster(name, clusterId, certified, true, admins, sites);
  }
}
