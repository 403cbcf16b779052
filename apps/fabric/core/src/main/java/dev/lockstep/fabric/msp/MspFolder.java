package dev.lockstep.fabric.msp;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import com.google.protobuf.ByteString;
import dev.lockstep.fabric.RefusedException;
import dev.lockstep.fabric.crypto.Ecdsa;
import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECPrivateKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.openssl.PEMKeyPair;
import org.bouncycastle.openssl.PEMParser;
import org.bouncycastle.openssl.jcajce.JcaPEMKeyConverter;
import org.hyperledger.fabric.protos.msp.FabricMSPConfig;
import org.hyperledger.fabric.protos.msp.FabricNodeOUs;
import org.hyperledger.fabric.protos.msp.FabricOUIdentifier;
import org.hyperledger.fabric.protos.msp.SerializedIdentity;

/** Reads MSP folders as Fabric does. Files without PEM text are skipped. */
public final class MspFolder {
  private static final int MAX_FILES = 1000;
  private static final String UNIT_NAME = "OrganizationalUnitIdentifier";

  private MspFolder() {}

  /**
   * The organisation that a folder describes: {@code cacerts}, {@code intermediatecerts}, {@code
   * admincerts}, {@code crls}, {@code tlscacerts}, {@code tlsintermediatecerts} and {@code
   * config.yaml}.
   *
   * @throws RefusedException with the file and what is wrong with it
   */
  public static Msp read(Path folder, String mspId) throws RefusedException {
    List<ByteString> tlsRoots = files(folder.resolve("tlscacerts"));
    FabricMSPConfig.Builder config =
        FabricMSPConfig.newBuilder()
            .setName(mspId)
            .addAllRootCerts(files(folder.resolve("cacerts")))
            .addAllIntermediateCerts(files(folder.resolve("intermediatecerts")))
            .addAllAdmins(files(folder.resolve("admincerts")))
            .addAllRevocationList(files(folder.resolve("crls")))
            .addAllTlsRootCerts(tlsRoots);
    if (!tlsRoots.isEmpty()) {
      config.addAllTlsIntermediateCerts(files(folder.resolve("tlsintermediatecerts")));
    }
    addUnits(folder, config);
    try {
      return Msp.of(config.build());
    } catch (RefusedException e) {
      throw new RefusedException(folder + ": " + e.getMessage(), e);
    }
  }

  /**
   * The one who signs with a folder: the first certificate in {@code signcerts}, and the key in
   * {@code keystore} that belongs to it. Keys of earlier enrolments may be there too.
   *
   * @throws RefusedException with the file and what is wrong with it
   */
  public static SigningIdentity signer(Path folder, String mspId) throws RefusedException {
    Path certificateFile = certificateFile(folder);
    ByteString pem = content(certificateFile);
    X509Certificate certificate = CertificateParts.certificate(pem, certificateFile.toString());
    PrivateKey key = key(folder.resolve("keystore"), certificate, certificateFile);
    ByteString serialized =
        SerializedIdentity.newBuilder().setMspid(mspId).setIdBytes(pem).build().toByteString();
    return new SigningIdentity(
        mspId, certificate, Ecdsa.prepared(key, PrivateKey.class), serialized);
  }

  /**
   * The file in {@code signcerts} with the certificate that a folder signs with.
   *
   * @throws RefusedException if there is none
   */
  public static Path certificateFile(Path folder) throws RefusedException {
    Path signcerts = folder.resolve("signcerts");
    List<Path> files = pemFiles(signcerts);
    if (files.isEmpty()) {
      throw new RefusedException(
          signcerts
              + " holds no certificate in PEM"
              + (list(signcerts).isEmpty()
                  ? ""
                  : "; peers read only UTF-8 without a byte order mark, with BEGIN and END on lines of their own"));
    }
    return files.get(0);
  }

  private static PrivateKey key(Path keystore, X509Certificate certificate, Path certificateFile)
      throws RefusedException {
    byte[] statement = {1, 2, 3};
    boolean hasKeys = false;
    for (Path file : list(keystore)) {
      PrivateKey key = keyOrNull(file);
      hasKeys |= key != null;
      if (key instanceof ECPrivateKey
          && Ecdsa.verify(certificate.getPublicKey(), statement, Ecdsa.sign(key, statement))) {
        return key;
      }
    }
    throw new RefusedException(
        keystore
            + (hasKeys
                ? " does not hold the ECDSA key of " + certificateFile
                : " holds no unencrypted private key in PEM"));
  }

  private static PrivateKey keyOrNull(Path file) throws RefusedException {
    if (isTooLong(file)) {
      return null;
    }
    String text = content(file).toString(StandardCharsets.UTF_8).replace("\uFEFF", "");
    try (PEMParser parser = new PEMParser(new StringReader(text))) {
      JcaPEMKeyConverter converter = new JcaPEMKeyConverter();
      for (Object found = parser.readObject(); found != null; found = parser.readObject()) {
        if (found instanceof PrivateKeyInfo info) {
          return converter.getPrivateKey(info);
        }
        if (found instanceof PEMKeyPair pair) {
          return converter.getPrivateKey(pair.getPrivateKeyInfo());
        }
      }
      return null;
    } catch (IOException | IllegalArgumentException | IllegalStateException e) {
      return null;
    }
  }

  private static List<ByteString> files(Path folder) throws RefusedException {
    List<ByteString> contents = new ArrayList<>();
    for (Path file : pemFiles(folder)) {
      contents.add(content(file));
    }
    return contents;
  }

  private static List<Path> pemFiles(Path folder) throws RefusedException {
    List<Path> files = new ArrayList<>();
    for (Path file : list(folder)) {
      if (!isTooLong(file) && StrictPem.decodeOrNull(content(file)) != null) {
        files.add(file);
      }
    }
    return files;
  }

  private static boolean isTooLong(Path file) {
    return file.toFile().length() > CertificateParts.MAX_PEM_BYTES;
  }

  /** In the order of their names; none if there is no such folder. */
  private static List<Path> list(Path folder) throws RefusedException {
    if (!Files.isDirectory(folder)) {
      return List.of();
    }
    try (Stream<Path> files = Files.list(folder)) {
      return files.filter(Files::isRegularFile).sorted().limit(MAX_FILES).toList();
    } catch (IOException e) {
      throw new RefusedException(folder + " cannot be read: " + e.getMessage(), e);
    }
  }

  private static ByteString content(Path file) throws RefusedException {
    try {
      if (isTooLong(file)) {
        throw new RefusedException(file + " is too long for a file of an MSP");
      }
      return ByteString.copyFrom(Files.readAllBytes(file));
    } catch (IOException e) {
      throw new RefusedException(file + " cannot be read: " + e.getMessage(), e);
    }
  }

  private static void addUnits(Path folder, FabricMSPConfig.Builder config)
      throws RefusedException {
    Path file = folder.resolve("config.yaml");
    if (!Files.exists(file)) {
      return;
    }
    try {
      JsonNode yaml = new YAMLMapper().readTree(content(file).toByteArray());
      for (JsonNode unit : yaml.path("OrganizationalUnitIdentifiers")) {
        config
            .addOrganizationalUnitIdentifiersBuilder()
            .setOrganizationalUnitIdentifier(unit.path(UNIT_NAME).asText())
            .setCertificate(content(folder.resolve(unit.path("Certificate").asText())));
      }
      JsonNode units = yaml.path("NodeOUs");
      if (units.path("Enable").asText().matches("(?i)true|yes|y|on")) {
        FabricNodeOUs.Builder nodeUnits = config.getFabricNodeOusBuilder().setEnable(true);
        nodeUnit(folder, units.path("ClientOUIdentifier"))
            .ifPresent(nodeUnits::setClientOuIdentifier);
        nodeUnit(folder, units.path("PeerOUIdentifier")).ifPresent(nodeUnits::setPeerOuIdentifier);
        nodeUnit(folder, units.path("AdminOUIdentifier"))
            .ifPresent(nodeUnits::setAdminOuIdentifier);
        nodeUnit(folder, units.path("OrdererOUIdentifier"))
            .ifPresent(nodeUnits::setOrdererOuIdentifier);
      }
    } catch (JsonProcessingException e) {
      throw new RefusedException(file + " is no YAML: " + e.getOriginalMessage(), e);
    } catch (IOException e) {
      throw new RefusedException(file + " cannot be read: " + e.getMessage(), e);
    }
  }

  /** Like Fabric, skips a node OU without a name, and ignores a certificate that is missing. */
  private static Optional<FabricOUIdentifier> nodeUnit(Path folder, JsonNode unit)
      throws RefusedException {
    String name = unit.path(UNIT_NAME).asText("");
    if (name.isEmpty()) {
      return Optional.empty();
    }
    FabricOUIdentifier.Builder identifier =
        FabricOUIdentifier.newBuilder().setOrganizationalUnitIdentifier(name);
    Path certificate = folder.resolve(unit.path("Certificate").asText(""));
    if (Files.isRegularFile(certificate)) {
      identifier.setCertificate(content(certificate));
    }
    return Optional.of(identifier.build());
  }
}
