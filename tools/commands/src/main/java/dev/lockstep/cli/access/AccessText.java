package dev.lockstep.cli.access;

import dev.lockstep.api.Need;
import dev.lockstep.cli.Json;
import dev.lockstep.config.Organisations;
import dev.lockstep.config.Owner;
import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.view.Access;
import dev.lockstep.protocol.view.AccessRule;
import dev.lockstep.protocol.view.Names;
import dev.lockstep.protocol.view.Organisation;
import dev.lockstep.protocol.view.View;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Organisations and access rules as the commands show them. */
@NullMarked
public final class AccessText {
  private AccessText() {}

  /** Lines that show every field, for a manager who is about to sign them. */
  public static List<String> lines(Access access) {
    return Stream.concat(organisations(access).stream(), rules(access).stream()).toList();
  }

  public static List<String> organisations(Access access) {
    List<String> lines = new ArrayList<>();
    for (Organisation each : access.organisations()) {
      lines.add(
          "organisation %s: %s, may give %s"
              .formatted(
                  each.name(),
                  each.replicas().isEmpty() ? "no replica" : "replicas " + each.replicas(),
                  each.roles().contains(Names.ALL) ? "all roles" : "the roles " + each.roles()));
      each.authorities()
          .forEach(own ->
              lines.add(
                  "organisation %s: authority %s until %s"
                      .formatted(each.name(), Organisations.identity(own), time(own.endMicros()))));
      if (each.sealingKey().length() > 0) {
        lines.add("organisation %s: sealing key %s".formatted(each.name(), sealingKey(each)));
      }
    }
    return lines;
  }

  private static String sealingKey(Organisation organisation) {
    return HexFormat.of().formatHex(organisation.sealingKey().array());
  }

  public static List<String> rules(Access access) {
    return access.rules().stream().map(rule -> "rule for " + rule).toList();
  }

  /** The policy's fields, for {@code --json}. */
  public static Map<String, Object> fields(Access access) {
    return Json.fields(
        "organisations",
        access.organisations().stream()
            .map(each ->
                Json.fields(
                    "name",
                    each.name(),
                    "replicas",
                    each.replicas(),
                    "roles",
                    each.roles(),
                    "sealingKey",
                    sealingKey(each),
                    "authorities",
                    each.authorities().stream()
                        .map(own -> Organisations.identity(own).toString())
                        .toList()))
            .toList(),
        "rules",
        access.rules().stream()
            .map(rule ->
                Json.fields(
                    "for",
                    rule.subject(),
                    "rights",
                    rule.rights(),
                    "prefix",
                    AccessRule.escaped(rule.prefix().array()),
                    "except",
                    rule.except().stream().map(each -> AccessRule.escaped(each.array())).toList()))
            .toList());
  }

  /** A sentence for each rule that lets every client write, with the command that removes it. */
  public static List<String> warnings(View view) {
    if (!view.hasAccessPolicy()) {
      return List.of(
          "The group has no access policy, so a certificate gives every right; 'lockstep upgrade DIR' adds one.");
    }
    return view.access().filter(access -> !access.organisations().isEmpty()).stream()
        .flatMap(access -> access.rules().stream())
        .filter(rule -> rule.subject().equals(AccessRule.EVERYBODY) && rule.gives(Need.WRITE))
        .map(rule ->
            "Every client may write, by the rule for %s. Once your clients have roles, 'lockstep grant DIR everybody none%s' removes it."
                .formatted(
                    rule,
                    rule.prefix().length() == 0
                        ? ""
                        : " --prefix " + AccessRule.escaped(rule.prefix().array())))
        .toList();
  }

  /** A manager of the view by its organisation, or else by the start of its key. */
  public static String manager(View view, Bytes key) {
    return Owner.keysOf(view).entrySet().stream()
        .filter(each -> each.getValue().equals(key))
        .findFirst()
        .map(each ->
            view.access()
                .flatMap(access -> access.ownerOf(each.getKey()))
                .map(Organisation::name)
                .orElse("member " + each.getKey()))
        .orElse(
            "manager-key "
                + HexFormat.of().formatHex(key.array(), 0, Math.min(Long.BYTES, key.length())));
  }

  /** The group's time, to the second. */
  public static String time(long micros) {
    return Instant.EPOCH.plus(micros, ChronoUnit.MICROS).truncatedTo(ChronoUnit.SECONDS).toString();
  }
}
