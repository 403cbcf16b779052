package dev.lockstep.simulator.check;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.lockstep.api.CallEnvelope;
import dev.lockstep.api.Enrolment;
import dev.lockstep.api.ForbiddenException;
import dev.lockstep.api.KeyedCommand;
import dev.lockstep.api.Need;
import dev.lockstep.config.GovernanceCommand;
import dev.lockstep.config.GovernanceCommand.Answer;
import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.bytes.DecodeException;
import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.protocol.message.Endorsement;
import dev.lockstep.protocol.port.Delivery;
import dev.lockstep.protocol.view.Access;
import dev.lockstep.protocol.view.AccessRule;
import dev.lockstep.protocol.view.Organisation;
import dev.lockstep.protocol.view.View;
import dev.lockstep.simulator.Consortium;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * RULES 63 and the revocations of RULES 64, written down a second time. It is given the common log
 * in order, and keeps no cache. A client of the {@link Consortium} always has some right.
 */
@NullMarked
final class AccessModel {
  private static final String REVOKED = "is revoked";
  private static final String EXPIRED = "has a certificate that has expired";
  private static final String FOREIGN = "belongs to no organisation of the group";

  /**
   * What becomes of a command.
   *
   * @param caller as the service is to see it
   * @param reply the host's own; null if the service executes the command
   */
  record Verdict(Enrolment caller, @Nullable Bytes reply) {}

  /** A caller has an enrolment, or a reason why it may do nothing. */
  private record Standing(Enrolment caller, @Nullable String refusal) {
    static Standing refused(String reason) {
      return new Standing(Enrolment.NONE, reason);
    }
  }

  private record Revocation(String organisation, ClientId client) {}

  private final CheckContext context;
  private final ProposalModel proposals;

  /** With the instance that has made each. */
  private final Map<Revocation, Long> revocations = new HashMap<>();

  /** The revocations that came with the client's request, likewise. */
  private final Map<ClientId, Long> ended = new HashMap<>();

  AccessModel(CheckContext context) {
    this.context = context;
    proposals = new ProposalModel(context.cluster());
  }

  /** Judges the next command of the log, and executes it if it is the host's. */
  Verdict execute(Delivery delivery, Delivery.Command request, byte[] command) {
    View view = delivery.view();
    if (view == null || !view.hasAccessPolicy()) {
      return new Verdict(Enrolment.NONE, null);
    }
    ClientId client = request.client();
    Standing standing =
        standing(
            view,
            delivery.instance() - 1,
            delivery.timestampMicros(),
            client,
            request.endorsement());
    CallEnvelope envelope = CallEnvelope.of(command);
    if (standing.refusal == null
        && envelope != null
        && envelope.purpose() == CallEnvelope.Purpose.GOVERNANCE) {
      return new Verdict(standing.caller, govern(delivery, standing.caller, envelope.command()));
    }
    return judge(view, client, standing, KeyedCommand.command(command));
  }

  /** Judges an unordered read of the state after an instance, which has this time. */
  Verdict read(View view, long instance, long time, ClientId client, Bytes claims, Bytes query) {
    return judge(view, client, standing(view, instance, time, client, claims), query.array());
  }

  private Standing standing(View view, long after, long time, ClientId client, Bytes presented) {
    List<Organisation> all = view.access().orElseThrow().organisations();
    boolean isBanned =
        view.revokedIdentities().contains(client.bytes())
            || ended.getOrDefault(client, Long.MAX_VALUE) <= after;
    if (presented.length() == 0) {
      return isBanned || all.stream().anyMatch(each -> hasRevoked(each, client, after))
          ? Standing.refused(REVOKED)
          : new Standing(Enrolment.NONE, null);
    }
    Endorsement claims = Endorsement.decodeOrNull(presented);
    for (Organisation each : all) {
      for (Organisation.Authority authority : each.authorities()) {
        ClientId signer = ClientId.ofKey(authority.key().array());
        if (claims == null
            || !claims.authority().equals(signer)
            || !context.verifier().endorses(authority.key(), client, claims)) {
          continue;
        } else if (!isBanned && view.revokedIdentities().contains(signer.bytes())) {
          return Standing.refused(FOREIGN);
        } else if (isBanned || hasRevoked(each, client, after)) {
          return Standing.refused(REVOKED);
        } else if (time >= claims.endMicros() || time >= authority.endMicros()) {
          return Standing.refused(EXPIRED);
        }
        List<String> roles = new ArrayList<>(claims.roles());
        roles.removeIf(role -> !role.equals(Organisation.OWNER) && !each.roles().contains(role));
        return new Standing(new Enrolment(each.name(), claims.name(), roles, ""), null);
      }
    }
    return Standing.refused(FOREIGN);
  }

  private boolean hasRevoked(Organisation organisation, ClientId client, long instance) {
    return revocations.getOrDefault(new Revocation(organisation.name(), client), Long.MAX_VALUE)
        <= instance;
  }

  private static Verdict judge(View view, ClientId client, Standing standing, byte[] command) {
    Need need = Consortium.needOf(command);
    Access access = view.access().orElseThrow();
    String refusal = standing.refusal;
    if (refusal == null
        && access.rules().stream().noneMatch(rule -> gives(rule, client, standing.caller, need))) {
      refusal = "lacks " + need;
    }
    return new Verdict(standing.caller, refusal == null ? null : forbidden(refusal));
  }

  private static boolean gives(AccessRule rule, ClientId client, Enrolment caller, Need need) {
    boolean isEnrolled = !caller.organisation().isEmpty();
    boolean applies =
        rule.subject().equals(AccessRule.EVERYBODY)
            || caller.roles().stream().map(AccessRule::role).anyMatch(rule.subject()::equals)
            || (isEnrolled
                && rule.subject().equals(AccessRule.client(client.high(), client.low())));
    String prefix = new String(rule.prefix().array(), ISO_8859_1);
    return applies
        && (rule.rights().contains(need.name()) || rule.rights().contains("*"))
        && new String(need.from(), ISO_8859_1)
            .startsWith(
                isEnrolled
                    ? prefix.replace(AccessRule.ORGANISATION, caller.organisation())
                    : prefix);
  }

  private Bytes govern(Delivery delivery, Enrolment caller, byte[] bytes) {
    GovernanceCommand command;
    try {
      command = GovernanceCommand.decode(bytes);
    } catch (DecodeException e) {
      return new Bytes(new Answer("it is malformed or too large", List.of()).encode());
    }
    boolean isForAll =
        command instanceof GovernanceCommand.Show || command instanceof GovernanceCommand.Approve;
    if (!isForAll && !caller.hasRole(Organisation.OWNER)) {
      return forbidden("lacks " + Need.role(Organisation.OWNER));
    } else if (command instanceof GovernanceCommand.Revoke revoke
        && revoke.request().length() > 0) {
      if (!context.verifier().requested(revoke.client(), revoke.request())) {
        return new Bytes(new Answer("that client has not signed the request", List.of()).encode());
      }
      ended.putIfAbsent(revoke.client(), delivery.instance());
    } else if (command instanceof GovernanceCommand.Revoke revoke) {
      revocations.putIfAbsent(
          new Revocation(caller.organisation(), revoke.client()), delivery.instance());
    }
    return new Bytes(
        proposals.execute(command, caller.organisation(), delivery.timestampMicros()).encode());
  }

  /** All that a call with this need can get. */
  static List<Bytes> refusalsOf(Need need) {
    return Stream.of(REVOKED, EXPIRED, FOREIGN, "lacks " + need)
        .map(AccessModel::forbidden)
        .toList();
  }

  private static Bytes forbidden(String reason) {
    return new Bytes(ForbiddenException.reply(reason));
  }
}
