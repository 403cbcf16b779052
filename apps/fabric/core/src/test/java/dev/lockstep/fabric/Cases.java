package dev.lockstep.fabric;

import com.google.protobuf.ByteString;
import dev.lockstep.fabric.config.ChannelConfig;
import dev.lockstep.fabric.config.ConfigEnvelopes;
import dev.lockstep.fabric.config.ConfigUpdates;
import dev.lockstep.fabric.msp.SigningIdentity;
import java.io.IOException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Instant;
import org.hyperledger.fabric.protos.common.Block;
import org.hyperledger.fabric.protos.common.Envelope;

/** Inputs on which earlier releases differed from Fabric; see the README beside them. */
public final class Cases {
  /** A time at which their certificates are valid. */
  public static final Instant NOW = Instant.parse("2026-12-27T00:00:00Z");

  private Cases() {}

  public static Block genesis(String channel) {
    return Samples.block("cases/" + channel + "/genesis.block");
  }

  public static ChannelConfig config(String channel) throws RefusedException {
    return ChannelConfig.ofBlock(genesis(channel));
  }

  public static ByteString bytes(String file) {
    return Samples.bytes("cases/" + file);
  }

  public static Envelope update(String channel) throws IOException {
    return Envelope.parseFrom(bytes(channel + "/update.envelope"));
  }

  /** The configuration envelope that a frontend of an earlier release makes of a case's update. */
  public static ByteString uncheckedConfig(String channel) throws IOException, RefusedException {
    return ConfigEnvelopes.wrap(
            ConfigUpdates.propose(config(channel), update(channel), RulesVersion.V1),
            Samples.orderer(1),
            NOW)
        .toByteString();
  }

  /** The first node under a new certificate for the same key. */
  public static SigningIdentity renewedOrderer() throws CertificateException {
    ByteString pem = bytes("fifth/orderer1-renewed.pem");
    return new SigningIdentity(
        "OrdererMSP",
        (X509Certificate)
            CertificateFactory.getInstance("X.509").generateCertificate(pem.newInput()),
        Samples.orderer(1).key(),
        TestAuthority.serialized("OrdererMSP", pem));
  }

  /** A signed envelope whose payload ends in a number of 70 bits, which only Java parses. */
  public static Envelope overflowingPayload(String channel) {
    SigningIdentity user = Samples.user("User1", 1);
    ByteString payload =
        TestEnvelope.message(channel, 1)
            .signedBy(user)
            .getPayload()
            .concat(ByteString.fromHex("78ffffffffffffffffff7f"));
    return Envelope.newBuilder()
        .setPayload(payload)
        .setSignature(user.sign(payload.toByteArray()))
        .build();
  }
}
