package dev.lockstep.client;

import dev.lockstep.api.CallEnvelope;
import dev.lockstep.api.ForbiddenException;
import dev.lockstep.api.Need;
import dev.lockstep.config.AccessPolicy;
import dev.lockstep.config.Grants;
import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.protocol.message.Endorsement;
import dev.lockstep.protocol.view.View;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** A client's view of its own rights, and its messages for refusals. Thread-safe. */
@NullMarked
final class OwnAccess {
  /** Without a policy there are no grants. */
  private record Known(
      int view, @Nullable Grants grants, boolean marksReads, boolean needsApprovals) {}

  private final ClientId client;
  private final @Nullable Endorsement claims;
  private volatile Known known;

  /** The view is the newest one that the client has heard of before it starts. */
  OwnAccess(ClientId client, Bytes presented, View remembered) {
    this.client = client;
    claims = Endorsement.decodeOrNull(presented);
    known = judge(client, claims, remembered);
  }

  private static Known judge(ClientId client, @Nullable Endorsement claims, View view) {
    Optional<Grants> own =
        AccessPolicy.of(view).map(policy -> policy.grants(client, claims, any -> false));
    return new Known(
        view.id(),
        own.orElse(null),
        own.filter(grants -> !grants.allows(Need.all(Need.WRITE))).isPresent(),
        view.managers().needed() > 1);
  }

  /** This client's organisation; empty if it has none. */
  String organisation(View view) {
    Grants own = in(view).grants;
    return own == null ? "" : own.enrolment().organisation();
  }

  private Known in(View view) {
    Known now = known;
    if (view.id() > now.view) {
      now = judge(client, claims, view);
      known = now;
    }
    return now;
  }

  /** The command as it is sent. A read may have to be ordered, and must not need more then. */
  byte[] envelop(View view, byte[] command, boolean isRead, String user) {
    Known now = in(view);
    boolean isMarked = isRead && now.marksReads;
    return isMarked || (now.grants != null && !user.isEmpty())
        ? CallEnvelope.wrap(
            isMarked ? CallEnvelope.Purpose.READ : CallEnvelope.Purpose.CALL, user, command)
        : command;
  }

  /**
   * The reply that a call with this need would get, or null if the view gives no reason for one.
   */
  byte @Nullable [] foreseenRefusal(View view, Need need) {
    Grants own = in(view).grants;
    String reason = own == null ? null : own.refusalOf(List.of(need));
    return reason == null ? null : ForbiddenException.reply(reason);
  }

  /** The failure that a reply stands for, or null if the access policy has not refused the call. */
  @Nullable ForbiddenException refusalIn(byte[] reply) {
    String reason = ForbiddenException.reasonIn(reply);
    if (reason == null) {
      return null;
    }
    boolean isNamed = claims != null && !claims.name().isEmpty();
    String name = claims != null && isNamed ? claims.name() : "NAME";
    return new ForbiddenException(
        "client "
            + (isNamed ? name + " (" + client + ")" : client)
            + " "
            + reason.replaceAll("[^ -~]", "?")
            + remedy(reason.replaceAll("[^ -~]", "?"), name));
  }

  private String remedy(String reason, String name) {
    String renew = "'lockstep client-cert DIR " + name + " --renew";
    String needed = reason.substring(reason.lastIndexOf(' ') + 1);
    if (reason.equals(Grants.NO_RIGHT)) {
      return "; " + renew + " --role ROLE' gives it a role, such as reader or writer";
    } else if (reason.equals(Grants.EXPIRED)) {
      return "; " + renew + "' renews it";
    } else if (reason.equals(Grants.LACKS + Need.role(needed))) {
      String kept =
          claims == null
              ? ""
              : claims.roles().stream().map(role -> role + ",").collect(Collectors.joining());
      return "; " + renew + " --role " + kept + needed + "' gives it that";
    }
    return reason.startsWith(Grants.LACKS)
        ? " for this call; 'lockstep grant DIR "
            + client
            + " "
            + (needed.equals("*") ? "all" : needed)
            + (known.needsApprovals ? " --propose" : "")
            + "' gives it that on all keys, and with --prefix on some"
        : "";
  }
}
