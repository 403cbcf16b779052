package dev.lockstep.simulator.mutant;

import dev.lockstep.api.CallEnvelope;
import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.bytes.CodecLimits;
import dev.lockstep.protocol.bytes.DecodeException;
import dev.lockstep.protocol.bytes.Decoder;
import dev.lockstep.protocol.bytes.Encoder;
import dev.lockstep.protocol.crypto.Verifier;
import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.protocol.message.Endorsement;
import dev.lockstep.protocol.port.Delivery;
import dev.lockstep.protocol.replica.checkpoint.CheckpointHead;
import dev.lockstep.protocol.replica.checkpoint.HostPart;
import dev.lockstep.protocol.view.Access;
import dev.lockstep.protocol.view.Organisation;
import dev.lockstep.protocol.view.View;
import dev.lockstep.replica.access.GovernanceState;
import dev.lockstep.replica.access.Revocations;
import dev.lockstep.simulator.Consortium;
import dev.lockstep.simulator.SimCrypto;
import dev.lockstep.simulator.machine.Flaw;
import dev.lockstep.simulator.plan.Fault;
import dev.lockstep.simulator.plan.Restrictions;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.NullMarked;

/** Mutants of access and revocations (RULES 63, 64). Each changes what the host is given. */
@NullMarked
final class AccessMutants {
  private static final Restrictions ACCESS = Mutants.ANY.withAccess();
  private static final Organisation ROGUE =
      Consortium.FIRST.organisation(Consortium.ROGUE).orElseThrow();

  private AccessMutants() {}

  static List<Mutant> all() {
    return List.of(
        Mutants.breaks("any-role-counts", "a role counts that the organisation may not give")
            .at(
                judgingBy(access ->
                    access
                        .organisation(Consortium.ROGUE)
                        .map(rogue -> access.with(rogue.withRoles(List.of("*"))))
                        .orElse(access)))
            .huntedIn(ACCESS),
        Mutants.breaks("leaver-enrols", "the clients of a removed organisation keep their rights")
            .at(
                judgingBy(
                    access -> access.with(access.organisation(Consortium.ROGUE).orElse(ROGUE))))
            .huntedIn(ACCESS),
        Mutants.breaks("unchecked-endorsement", "an endorsement's signature is not checked")
            .at(believing(true))
            .huntedIn(ACCESS),
        Mutants.breaks("unchecked-request", "a revocation binds all without the client's request")
            .at(believing(false))
            .huntedIn(ACCESS),
        Mutants.breaks("foreign-revocation", "a revocation binds another organisation's client")
            .at(
                new Flaw() {
                  @Override
                  public Delivery executes(Delivery delivery, SimCrypto crypto) {
                    return with(
                        delivery,
                        delivery.commands().stream().map(each -> asAcme(each, crypto)).toList(),
                        delivery.view());
                  }
                })
            .huntedIn(ACCESS),
        Mutants.breaks("revocations-not-transferred", "a peer's checkpoint lacks the revocations")
            .at(
                new Flaw() {
                  @Override
                  public Bytes installs(Bytes head, CodecLimits limits) throws DecodeException {
                    CheckpointHead read = CheckpointHead.decode(head, limits);
                    return HostPart.addTo(
                        with(read, HostPart.without(read.parts())),
                        withoutRevocations(HostPart.in(head)));
                  }
                })
            .huntedIn(ACCESS.withFault(Fault.ISOLATION.label())),
        Mutants.breaks("endorsement-not-stored", "a checkpoint loses a session's endorsement")
            .at(
                new Flaw() {
                  @Override
                  public Bytes stores(Bytes head, CodecLimits limits) throws DecodeException {
                    CheckpointHead read = CheckpointHead.decode(head, limits);
                    List<Bytes> parts = new ArrayList<>(read.parts());
                    parts.set(0, withOneEndorsement(parts.get(0).array()));
                    return with(read, parts);
                  }
                })
            .huntedIn(ACCESS.withFault(Fault.CRASH.label())));
  }

  private static Flaw believing(boolean endorsements) {
    return new Flaw() {
      @Override
      public Verifier verifier(Verifier real) {
        return new Credulous(real, endorsements);
      }
    };
  }

  private static Flaw judgingBy(UnaryOperator<Access> instead) {
    return new Flaw() {
      @Override
      public Delivery executes(Delivery delivery, SimCrypto crypto) {
        View view = delivery.view();
        return with(
            delivery,
            delivery.commands(),
            view.access().map(instead).map(view::withAccess).orElse(view));
      }
    };
  }

  private static Delivery with(Delivery same, List<Delivery.Command> commands, View view) {
    return new Delivery(
        same.instance(),
        same.timestampMicros(),
        same.nonceSeed(),
        same.regency(),
        same.leader(),
        commands,
        view,
        same.disturbed(),
        same.viewBefore());
  }

  private static Bytes with(CheckpointHead same, List<Bytes> parts) {
    return new CheckpointHead(same.instance(), same.headers(), same.certificates(), parts).encode();
  }

  /** The Byzantine organisation's revocations count as those of the workload's organisation. */
  private static Delivery.Command asAcme(Delivery.Command command, SimCrypto crypto) {
    CallEnvelope envelope = CallEnvelope.of(command.request().operation().array());
    Endorsement claims = Endorsement.decodeOrNull(command.endorsement());
    ClientId client = command.client();
    if (envelope == null
        || envelope.command()[0] != 0
        || claims == null
        || !crypto.endorses(Consortium.keyOf(Consortium.ROGUE), client, claims)
        || !claims.authority().equals(Consortium.authorityOf(Consortium.ROGUE))) {
      return command;
    }
    Endorsement other = Consortium.claims(Consortium.ACME, claims.endMicros(), claims.roles());
    return new Delivery.Command(
        command.index(),
        client,
        command.session(),
        command.sequence(),
        command.request(),
        crypto.endorse(Consortium.keyOf(Consortium.ACME), client, other).encode());
  }

  /** See {@link GovernanceState} for the bytes. */
  private static byte[] withoutRevocations(byte[] hostPart) throws DecodeException {
    if (GovernanceState.in(hostPart).state().revocations() == Revocations.NONE) {
      return hostPart;
    }
    Decoder in = new Decoder(hostPart, CodecLimits.DEFAULTS);
    Encoder out = new Encoder().u8(in.u8()).i32(0);
    for (int left = in.i32(); left > 0; left--) {
      in.text(hostPart.length, "an organisation");
      in.i64();
      in.i64();
      in.flag();
    }
    return out.raw(Arrays.copyOfRange(hostPart, in.position(), hostPart.length)).toByteArray();
  }

  /** Empties the others. A table without any would have another format. */
  private static Bytes withOneEndorsement(byte[] sessions) {
    Encoder out = new Encoder();
    boolean hasOne = false;
    int at = 0;
    while (at < sessions.length) {
      int from = at + Integer.BYTES;
      int length = from > sessions.length ? 0 : ByteBuffer.wrap(sessions).getInt(at);
      boolean isEndorsement =
          length > 0
              && length <= Math.min(Endorsement.BYTES, sessions.length - from)
              && Endorsement.decodeOrNull(
                      new Bytes(Arrays.copyOfRange(sessions, from, from + length)))
                  != null;
      if (isEndorsement && hasOne) {
        out.i32(0);
        at = from + length;
      } else {
        out.u8(sessions[at++]);
      }
      hasOne |= isEndorsement;
    }
    return new Bytes(out.toByteArray());
  }

  /** Believes all endorsements, or else all requests. */
  private record Credulous(Verifier real, boolean endorsements) implements Verifier {
    @Override
    public boolean replica(int replica, byte[] statement, Bytes signature) {
      return real.replica(replica, statement, signature);
    }

    @Override
    public boolean client(ClientId client, byte[] statement, Bytes signature) {
      return real.client(client, statement, signature);
    }

    @Override
    public boolean key(Bytes publicKey, byte[] statement, Bytes signature) {
      return real.key(publicKey, statement, signature);
    }

    @Override
    public boolean endorses(Bytes authorityKey, ClientId client, Endorsement endorsement) {
      return endorsements || real.endorses(authorityKey, client, endorsement);
    }

    @Override
    public boolean requested(ClientId client, Bytes proof) {
      return !endorsements || real.requested(client, proof);
    }
  }
}
