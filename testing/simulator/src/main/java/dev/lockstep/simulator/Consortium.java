package dev.lockstep.simulator;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.lockstep.api.Need;
import dev.lockstep.histories.KvOperation;
import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.protocol.message.Endorsement;
import dev.lockstep.protocol.view.Access;
import dev.lockstep.protocol.view.AccessRule;
import dev.lockstep.protocol.view.Organisation;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * The organisations of a run with an access policy (RULES 63), and the names of its registers.
 *
 * <p>The workload's clients are workers of {@link #ACME}, and never lose their rights. Byzantine
 * clients present nothing, and write what is open to everybody. Each organisation has a register of
 * its own, on which the rights come and go.
 */
@NullMarked
public final class Consortium {
  public static final String ACME = "acme";
  public static final String GLOBEX = "globex";

  /** The organisation that lies. */
  public static final String ROGUE = "rogue";

  public static final List<String> ALL = List.of(ACME, GLOBEX, ROGUE);

  public static final String WORKER = "worker";
  public static final String CLERK = "clerk";
  public static final String AUDITOR = "auditor";

  private static final long FIRST_REGISTER = 1L << 40;

  /** Rules that the managers withdraw and give back. */
  public static final List<AccessRule> PASSING_RULES =
      List.of(
          rule(AccessRule.role(CLERK), AccessRule.ORGANISATION + "/", Need.READ, Need.WRITE),
          rule(AccessRule.role(AUDITOR), "", Need.READ),
          rule(AccessRule.EVERYBODY, GLOBEX + "/", Need.READ));

  /** That of the first view. */
  public static final Access FIRST =
      new Access(
              List.of(
                  organisation(ACME, WORKER, CLERK, AUDITOR, Access.ADMIN),
                  organisation(GLOBEX, CLERK, AUDITOR),
                  organisation(ROGUE, CLERK)),
              List.of(
                  rule(AccessRule.role(WORKER), "work/", Need.READ, Need.WRITE),
                  rule(AccessRule.EVERYBODY, "open/", Need.READ, Need.WRITE),
                  rule(AccessRule.role(Access.ADMIN), "", "*")))
          .and(PASSING_RULES);

  private Consortium() {}

  public static AccessRule rule(String subject, String prefix, String... rights) {
    return new AccessRule(subject, List.of(rights), new Bytes(prefix.getBytes(US_ASCII)));
  }

  private static Organisation organisation(String name, String... roles) {
    Organisation.Authority authority = new Organisation.Authority(keyOf(name), Long.MAX_VALUE);
    return new Organisation(name, List.of(authority), List.of(), List.of(roles));
  }

  /** The public key of an organisation's authority. */
  public static Bytes keyOf(String organisation) {
    return new Bytes(organisation.getBytes(US_ASCII));
  }

  public static ClientId authorityOf(String organisation) {
    return ClientId.ofKey(keyOf(organisation).array());
  }

  /** What an organisation might say of a client. It is not signed yet. */
  public static Endorsement claims(String organisation, long endMicros, List<String> roles) {
    return new Endorsement(authorityOf(organisation), "client", roles, endMicros, Bytes.EMPTY);
  }

  public static long registerOf(String organisation) {
    return FIRST_REGISTER + ALL.indexOf(organisation);
  }

  /** What the service says that any bytes need. */
  public static Need needOf(byte[] command) {
    KvOperation operation = KvOperation.decodeOrNull(new Bytes(command));
    long register = operation == null ? KvOperation.FIRST_BYZANTINE_KEY : operation.key();
    String area = register < KvOperation.FIRST_BYZANTINE_KEY ? "work" : "open";
    if (register >= FIRST_REGISTER && register < FIRST_REGISTER + ALL.size()) {
      area = ALL.get((int) (register - FIRST_REGISTER));
    }
    return Need.key(
        operation != null && operation.isRead() ? Need.READ : Need.WRITE,
        (area + "/" + register).getBytes(US_ASCII));
  }
}
