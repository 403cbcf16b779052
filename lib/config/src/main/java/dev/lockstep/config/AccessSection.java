package dev.lockstep.config;

import dev.lockstep.crypto.ClientKey;
import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.view.Access;
import dev.lockstep.protocol.view.AccessRule;
import dev.lockstep.protocol.view.Organisation;
import java.io.IOException;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/** The section {@code access} of {@code cluster.yaml}: the {@link Access} of the first view. */
@NullMarked
final class AccessSection {
  private AccessSection() {}

  static Access read(Section access) throws IOException {
    List<Organisation> organisations = new ArrayList<>();
    for (Section each : access.sections("organisations")) {
      organisations.add(organisation(each));
    }
    List<AccessRule> rules = new ArrayList<>();
    for (Section each : access.sections("rules")) {
      String subject = each.string("for");
      List<String> rights = each.texts("rights");
      Bytes prefix = each.has("prefix") ? AccessRule.unescaped(each.string("prefix")) : Bytes.EMPTY;
      List<Bytes> except =
          each.has("except")
              ? each.texts("except").stream().map(AccessRule::unescaped).toList()
              : List.of();
      each.end();
      rules.add(each.checked(() -> new AccessRule(subject, rights, prefix, except)));
    }
    access.end();
    return access.checked(() -> new Access(organisations, rules));
  }

  private static Organisation organisation(Section section) throws IOException {
    String name = section.text("name");
    List<String> replicas = section.texts("replicas");
    section.require(
        replicas.stream().allMatch(id -> id.matches("[0-9]{1,9}")),
        "replicas",
        replicas.toString(),
        "a list of ids");
    List<String> roles = section.texts("roles");
    List<Organisation.Authority> authorities = new ArrayList<>();
    for (Section each : section.sections("authorities")) {
      authorities.add(
          new Organisation.Authority(
              each.parsed("key", AccessSection::key),
              each.parsed("expires", AccessSection::micros)));
      each.end();
    }
    Bytes sealingKey = Owner.sealingKeyIn(section);
    section.end();
    List<Integer> ids = replicas.stream().map(Integer::valueOf).toList();
    return section.checked(() -> new Organisation(name, authorities, ids, roles, sealingKey));
  }

  private static Bytes key(String base64) {
    Bytes key = new Bytes(Base64.getDecoder().decode(Section.unwrap(base64)));
    Rule.require(ClientKey.ofEncoded(key).isPresent(), "it is no public P-256 key");
    return key;
  }

  private static long micros(String time) {
    try {
      return TimeUnit.SECONDS.toMicros(OffsetDateTime.parse(time).toEpochSecond());
    } catch (DateTimeParseException e) {
      throw new IllegalArgumentException("it is no time like 2047-01-31T12:00:00Z", e);
    }
  }

  static String write(Access access) {
    StringBuilder out =
        new StringBuilder(
            "\n# As the group was founded. 'lockstep view show' has the present state.\naccess:\n");
    out.append("  organisations:").append(endOfLine(access.organisations()));
    for (Organisation each : access.organisations()) {
      out.append(
          "    - name: \"%s\"\n      replicas: %s\n      roles: %s\n      authorities:%s"
              .formatted(
                  each.name(),
                  each.replicas(),
                  quoted(each.roles()),
                  endOfLine(each.authorities())));
      for (Organisation.Authority authority : each.authorities()) {
        out.append(
            "        - key: \"%s\"\n          expires: \"%s\"\n"
                .formatted(
                    Base64.getEncoder().encodeToString(authority.key().array()),
                    Instant.EPOCH.plus(authority.endMicros(), ChronoUnit.MICROS)));
      }
      if (each.sealingKey().length() > 0) {
        out.append("      ").append(Owner.sealingKeyLine(each.sealingKey()));
      }
    }
    out.append("  rules:").append(endOfLine(access.rules()));
    for (AccessRule rule : access.rules()) {
      out.append(
          "    - for: \"%s\"\n      rights: %s\n".formatted(rule.subject(), quoted(rule.rights())));
      if (rule.prefix().length() > 0) {
        out.append("      prefix: '%s'\n".formatted(AccessRule.escaped(rule.prefix().array())));
      }
      if (!rule.except().isEmpty()) {
        out.append("      except:\n");
        rule.except()
            .forEach(
                each -> out.append("        - '%s'\n".formatted(AccessRule.escaped(each.array()))));
      }
    }
    return out.toString();
  }

  private static String endOfLine(List<?> entries) {
    return entries.isEmpty() ? " []\n" : "\n";
  }

  private static String quoted(List<String> names) {
    return names.stream().map(each -> '"' + each + '"').collect(Collectors.joining(", ", "[", "]"));
  }
}
