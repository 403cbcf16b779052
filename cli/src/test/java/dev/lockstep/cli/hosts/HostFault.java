package dev.lockstep.cli.hosts;

import dev.lockstep.testsupport.Await;
import java.util.List;
import java.util.Set;

/** What can happen to a host, and the conditions of which some replica must then report one. */
enum HostFault {
  POWER("member_unavailable"),
  NEW_ADDRESS("member_unavailable"),
  CUT("no_quorum"),
  DEAF("no_quorum"),
  ONE_LINK("link_broken", "no_quorum", "member_unavailable"),
  LOSS("link_poor"),
  SLOW_LINK("link_poor"),
  DISK("disk_stalled"),
  CLOCK("wrong_clock"),
  /** No replica can know that a client tries to reach it. */
  NO_CLIENT,
  PARTITION("no_quorum");

  final List<String> causes;

  HostFault(String... causes) {
    this.causes = List.of(causes);
  }

  /** Returns what ends it, besides {@link Hosts#dropNothing}. */
  AutoCloseable strike(HostedGroup group, int host) throws Exception {
    Hosts hosts = group.hosts;
    for (int from = Hosts.CLIENT; from < hosts.count(); from++) {
      for (int to = Hosts.CLIENT; to < hosts.count(); to++) {
        if (from != to && drops(from, to, host, (host + 1) % hosts.count())) {
          hosts.drop(from, to, this == LOSS ? 20 : 100);
        }
      }
    }
    return switch (this) {
      case POWER, NEW_ADDRESS -> {
        group.process(host).destroyForcibly().waitFor();
        yield () -> {
          if (this == NEW_ADDRESS) {
            hosts.move(host);
          }
          group.start(host);
          Await.until("its start", () -> !group.status(host).isMissingNode());
        };
      }
      case SLOW_LINK -> hosts.throttle(host, "48kbit");
      case DISK -> hosts.stallDisk(group.process(host));
      case CLOCK -> {
        hosts.setClock(host, -60);
        yield () -> {
          hosts.setClock(host, 0);
          Thread.sleep(1_000);
        }; // faketime caches its file
      }
      default -> () -> {};
    };
  }

  private boolean drops(int from, int to, int host, int neighbour) {
    Set<Integer> ends = Set.of(from, to);
    return switch (this) {
      case POWER, LOSS -> ends.contains(host);
      case CUT -> ends.contains(host) && !ends.contains(Hosts.CLIENT);
      case DEAF -> to == host && from != Hosts.CLIENT;
      case ONE_LINK -> ends.equals(Set.of(host, neighbour));
      case NO_CLIENT -> ends.equals(Set.of(host, Hosts.CLIENT));
      case PARTITION -> true;
      default -> false;
    };
  }
}
