package dev.lockstep.fabric.msp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.lockstep.fabric.RefusedException;
import dev.lockstep.fabric.Samples;
import dev.lockstep.fabric.TestAuthority;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MspFolderTest {
  private static final Path ORDERER1 =
      Samples.path(
          "crypto/ordererOrganizations/ord.example.com/orderers/orderer1.ord.example.com/msp");

  @TempDir private Path folder;

  @Test
  void theFoldersOfRealOrganizations() throws RefusedException {
    Msp orderers = MspFolder.read(ORDERER1, "OrdererMSP");
    assertThat(orderers.id()).isEqualTo("OrdererMSP");
    assertThat(orderers.identity(Samples.orderer(2).certificate()).has(Role.ORDERER)).isTrue();
    Msp org1 =
        MspFolder.read(Samples.path("crypto/peerOrganizations/org1.example.com/msp"), "Org1MSP");
    SigningIdentity revoked = Samples.signer("extra/revoked-user.org1", "Org1MSP");
    assertThat(org1.identity(revoked.certificate()).has(Role.CLIENT)).isTrue();
    Msp withList = MspFolder.read(Samples.path("crypto/extra/org1-msp-with-crl"), "Org1MSP");
    assertThatThrownBy(() -> withList.identity(revoked.certificate()))
        .hasMessage("the certificate has been revoked");
  }

  @Test
  void whoSignsIsWhoTheChannelKnows() throws RefusedException {
    SigningIdentity signer = MspFolder.signer(ORDERER1, "OrdererMSP");
    Identity member = Samples.config("raftsig10").msps().memberOrNull(signer.serialized());
    byte[] data = {1, 2, 3};
    assertThat(member.verify(data, signer.sign(data))).isTrue();
    assertThat(member.verify(new byte[] {1}, signer.sign(data))).isFalse();
  }

  @Test
  void whatIsMissingOrWrongIsTold() throws IOException {
    assertThatThrownBy(() -> MspFolder.signer(folder, "OrdererMSP"))
        .isInstanceOf(RefusedException.class)
        .hasMessageContaining("signcerts holds no certificate in PEM");
    assertThatThrownBy(() -> MspFolder.read(folder, "OrdererMSP"))
        .hasMessageContaining("it has no root certificate");
    copy("signcerts", ORDERER1.resolve("signcerts"));
    assertThatThrownBy(() -> MspFolder.signer(folder, "OrdererMSP"))
        .hasMessageContaining("keystore holds no unencrypted private key");
    Path keystore = Files.createDirectories(folder.resolve("keystore"));
    Path key = Files.writeString(keystore.resolve("priv_sk"), "nonsense");
    assertThatThrownBy(() -> MspFolder.signer(folder, "OrdererMSP"))
        .hasMessageContaining("keystore holds no unencrypted private key");
    Files.delete(key);
    copy(
        "keystore",
        Samples.path(
            "crypto/ordererOrganizations/ord.example.com/users/Admin@ord.example.com/msp/keystore"));
    assertThatThrownBy(() -> MspFolder.signer(folder, "OrdererMSP"))
        .hasMessageContaining("does not hold the ECDSA key of");
    copy("cacerts", ORDERER1.resolve("cacerts"));
    Files.writeString(folder.resolve("config.yaml"), "NodeOUs: [");
    assertThatThrownBy(() -> MspFolder.read(folder, "OrdererMSP"))
        .hasMessageContaining("config.yaml is no YAML");
    Files.writeString(folder.resolve("config.yaml"), "NodeOUs: {Enable: true}");
    assertThatThrownBy(() -> MspFolder.read(folder, "OrdererMSP"))
        .hasMessageContaining("neither certificates of admins nor an OU for them");
  }

  @Test
  void strayFilesAndKeysOfEarlierEnrolmentsAreSkipped() throws Exception {
    for (String name : List.of("signcerts", "keystore", "cacerts")) {
      copy(name, ORDERER1.resolve(name));
      Files.write(folder.resolve(name).resolve(".DS_Store"), new byte[] {0, 0, 0, 1, -1});
    }
    Files.copy(ORDERER1.resolve("config.yaml"), folder.resolve("config.yaml"));
    Files.write(
        folder.resolve("keystore/0_sk"),
        TestAuthority.pem("PRIVATE KEY", TestAuthority.keys().getPrivate().getEncoded())
            .toByteArray());
    SigningIdentity signer = MspFolder.signer(folder, "OrdererMSP");
    assertThat(signer.serialized()).isEqualTo(Samples.orderer(1).serialized());
    Identity member = MspFolder.read(folder, "OrdererMSP").identity(signer.certificate());
    assertThat(member.verify(new byte[1], signer.sign(new byte[1]))).isTrue();
  }

  @Test
  void aCertificateThatPeersCannotReadIsExplained() throws Exception {
    copy("keystore", ORDERER1.resolve("keystore"));
    String pem = Files.readString(MspFolder.certificateFile(ORDERER1));
    Path file = Files.createDirectories(folder.resolve("signcerts")).resolve("cert.pem");
    Files.writeString(file, pem.replace("\n", "\r\n"));
    assertThat(MspFolder.signer(folder, "OrdererMSP").certificate())
        .isEqualTo(Samples.orderer(1).certificate());
    Files.writeString(file, "\uFEFF" + pem);
    assertThatThrownBy(() -> MspFolder.signer(folder, "OrdererMSP"))
        .hasMessageContaining("byte order mark");
  }

  private void copy(String name, Path from) throws IOException {
    Path to = Files.createDirectories(folder.resolve(name));
    try (var files = Files.list(from)) {
      for (Path file : files.toList()) {
        Files.copy(file, to.resolve(file.getFileName()));
      }
    }
  }
}
