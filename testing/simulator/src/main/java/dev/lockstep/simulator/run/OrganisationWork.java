package dev.lockstep.simulator.run;

import static dev.lockstep.protocol.view.Organisation.OWNER;
import static dev.lockstep.simulator.Consortium.ACME;
import static dev.lockstep.simulator.Consortium.AUDITOR;
import static dev.lockstep.simulator.Consortium.CLERK;
import static dev.lockstep.simulator.Consortium.GLOBEX;
import static dev.lockstep.simulator.Consortium.ROGUE;

import dev.lockstep.api.CallEnvelope;
import dev.lockstep.config.GovernanceCommand;
import dev.lockstep.config.GroupProposal;
import dev.lockstep.histories.KvOperation;
import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.protocol.message.Endorsement;
import dev.lockstep.protocol.view.Access;
import dev.lockstep.protocol.view.AccessRule;
import dev.lockstep.protocol.view.Organisation;
import dev.lockstep.protocol.view.View;
import dev.lockstep.protocol.view.ViewChange;
import dev.lockstep.simulator.Consortium;
import dev.lockstep.simulator.SimCrypto;
import dev.lockstep.simulator.client.EnrolledClient;
import dev.lockstep.simulator.disk.Volume;
import dev.lockstep.simulator.machine.Cluster;
import dev.lockstep.simulator.machine.World;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.NullMarked;

/**
 * What the {@link Consortium} does in a random run (RULES 63, 64). Its clients try each register,
 * its owners revoke and propose, and its managers change the policy. One organisation lies.
 */
@NullMarked
final class OrganisationWork {
  /** Each organisation has an owner and two other clients. */
  static final int CLIENTS = 9;

  /** The most calls in flight. More would overload a distant group with small batches. */
  private static final int AT_ONCE = 3;

  /** They show the verdicts of replicas that have come back. */
  private static final int CALLS_AFTER_HEAL = 24;

  private record Member(EnrolledClient client, String organisation, Endorsement certificate) {
    boolean isOwner() {
      return certificate.roles().contains(OWNER);
    }
  }

  private final World world;
  private final SplittableRandom random;
  private final List<Member> members = new ArrayList<>();
  private int callsAfterHeal;

  /** This load's clients take the places from this one on. */
  OrganisationWork(Cluster cluster, int firstPlace, SplittableRandom random) {
    world = cluster.world();
    this.random = random;
    for (int i = 0; i < CLIENTS; i++) {
      EnrolledClient client = new EnrolledClient(cluster, firstPlace + i);
      String organisation = Consortium.ALL.get(i % Consortium.ALL.size());
      boolean isOwner = i < Consortium.ALL.size();
      long end =
          !isOwner && chance(15)
              ? Volume.EPOCH + random.nextLong(world.config().healAt())
              : Long.MAX_VALUE;
      Endorsement claims = Consortium.claims(organisation, end, roles(organisation, isOwner));
      members.add(new Member(client, organisation, world.enrol(client.id(), organisation, claims)));
    }
  }

  private List<String> roles(String organisation, boolean isOwner) {
    List<String> roles = new ArrayList<>(isOwner ? List.of(OWNER) : List.of());
    roles.add(chance(75) ? CLERK : AUDITOR);
    if (organisation.equals(ROGUE) ? chance(60) : organisation.equals(ACME) && chance(15)) {
      roles.add(Access.ADMIN);
    }
    return roles;
  }

  private boolean chance(int percent) {
    return random.nextInt(100) < percent;
  }

  private <T> T any(List<T> list) {
    return list.get(random.nextInt(list.size()));
  }

  void start() {
    long timeout = world.config().timing().requestTimeout();
    // A quiet run is long, and has few calls.
    long pause = Math.max(timeout, world.config().healAt() / 20) / 5;
    world.schedule(world.now() + 1 + random.nextLong(pause), this::step);
  }

  private void step() {
    Member member = any(members);
    long busy = members.stream().filter(each -> each.client.isBusy()).count();
    if (!member.client.isBusy() && busy < (world.isHealed() ? 1 : AT_ONCE)) {
      if (!member.client.isRunning() || chance(member.organisation.equals(ROGUE) ? 30 : 8)) {
        member.client.present(presented(member));
      }
      call(member);
      callsAfterHeal += world.isHealed() ? 1 : 0;
    }
    if (callsAfterHeal < CALLS_AFTER_HEAL && world.wantsLoad()) {
      start();
    }
  }

  private Bytes presented(Member member) {
    ClientId id = member.client.id();
    if (member.organisation.equals(ROGUE) && chance(member.isOwner() ? 25 : 60)) {
      return lie(id);
    } else if (member.isOwner() || chance(70)) {
      return member.certificate.encode();
    } else if (chance(30)) {
      // The Byzantine organisation certifies a key that it has stolen.
      return signed(ROGUE, id, Consortium.claims(ROGUE, Long.MAX_VALUE, List.of(CLERK)));
    }
    // A revoked or expired client might try either.
    Endorsement renewed =
        Consortium.claims(member.organisation, Long.MAX_VALUE, roles(member.organisation, false));
    return chance(50) ? Bytes.EMPTY : signed(member.organisation, id, renewed);
  }

  private Bytes lie(ClientId id) {
    List<String> roles = List.of(OWNER, Access.ADMIN, CLERK);
    byte[] junk = new byte[1 + random.nextInt(Endorsement.BYTES)];
    random.nextBytes(junk);
    return switch (random.nextInt(6)) {
      case 0, 1 -> signed(ROGUE, id, Consortium.claims(ACME, Long.MAX_VALUE, roles));
      case 2 -> signed("stranger", id, Consortium.claims("stranger", Long.MAX_VALUE, roles));
      case 3 -> any(members).certificate.encode();
      case 4 -> new Bytes(junk);
      default -> Bytes.EMPTY;
    };
  }

  private Bytes signed(String organisation, ClientId client, Endorsement claims) {
    return world.crypto().endorse(Consortium.keyOf(organisation), client, claims).encode();
  }

  private void call(Member member) {
    if (chance(member.isOwner() ? 70 : 10)) {
      member.client.call(
          new Bytes(CallEnvelope.wrap(CallEnvelope.Purpose.GOVERNANCE, "", governance(member))),
          false);
      return;
    }
    long register = Consortium.registerOf(chance(55) ? member.organisation : any(Consortium.ALL));
    boolean isRead = chance(40);
    KvOperation operation = isRead ? KvOperation.get(register) : KvOperation.add(register, 1);
    member.client.call(operation.encode(), isRead && chance(60));
  }

  private byte[] governance(Member member) {
    boolean lies = member.organisation.equals(ROGUE);
    int number = 1 + random.nextInt(GroupProposal.MOST_OPEN);
    if (chance(lies ? 50 : 35)) {
      ClientId victim = victim(member);
      // The Byzantine owner has no request of the others' clients, and tries its own.
      Bytes request = world.crypto().request(lies ? member.client.id() : victim);
      return new GovernanceCommand.Revoke(victim, chance(50) ? request : Bytes.EMPTY).encode();
    } else if (lies && chance(25)) {
      Bytes forged = Consortium.keyOf(ROGUE);
      return chance(50)
          ? new GovernanceCommand.Approve(number, SimCrypto.managerKey(0), forged).encode()
          : forged.array();
    }
    return switch (random.nextInt(5)) {
      case 0 -> new GovernanceCommand.Withdraw(number).encode();
      case 1 -> new GovernanceCommand.Show().encode();
      default ->
          new GovernanceCommand.Propose(true, new Bytes(new byte[] {(byte) random.nextInt(16)}))
              .encode();
    };
  }

  /** The Byzantine owner also names the workload's clients, and the other owners. */
  private ClientId victim(Member revoker) {
    if (revoker.organisation.equals(ROGUE)) {
      return chance(25)
          ? World.clientId(random.nextInt(world.config().workload().clients()))
          : any(members).client.id();
    }
    return any(members.stream()
            .filter(each -> each.organisation.equals(revoker.organisation) && !each.isOwner())
            .toList())
        .client
        .id();
  }

  /** What the managers might do to the policy of this view. The workers keep their rights. */
  ViewChange change(View view) {
    ViewChange same = ViewChange.of(view);
    Access now = view.access().orElseThrow();
    String name = chance(70) ? ROGUE : GLOBEX;
    Organisation organisation = now.organisation(name).orElse(null);
    if (organisation == null) {
      return same.withAccess(now.with(Consortium.FIRST.organisation(name).orElseThrow()));
    }
    return switch (random.nextInt(12)) {
      case 0 -> same.withRevoked(Consortium.authorityOf(name).bytes());
      case 1, 2, 3 -> same.withAccess(now.without(name));
      case 4, 5 ->
          same.withAccess(
              now.with(
                  organisation.withRoles(
                      toggled(organisation.roles(), any(List.of(CLERK, AUDITOR))))));
      case 6, 7 -> same.withAccess(withClientRule(now));
      default ->
          same.withAccess(now.withRules(toggled(now.rules(), any(Consortium.PASSING_RULES))));
    };
  }

  /** The new rule replaces the last such rule, so that a change fits into a request. */
  private Access withClientRule(Access now) {
    ClientId id = any(members).client.id();
    List<AccessRule> others = new ArrayList<>(now.rules());
    others.retainAll(Consortium.FIRST.rules());
    others.add(Consortium.rule(AccessRule.client(id.high(), id.low()), ACME + "/", "*"));
    return now.withRules(others);
  }

  private static <T> List<T> toggled(List<T> list, T element) {
    List<T> next = new ArrayList<>(list);
    if (!next.remove(element)) {
      next.add(element);
    }
    return next;
  }
}
