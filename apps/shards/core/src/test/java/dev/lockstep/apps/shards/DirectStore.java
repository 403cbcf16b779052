package dev.lockstep.apps.shards;

import static dev.lockstep.apps.shards.Fixtures.bytes;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** Does with {@link DirectGroup}s what the commands do with a store. */
record DirectStore(List<DirectGroup> groups) {
  DirectGroup named(String name) {
    return groups.stream().filter(group -> group.name.equals(name)).findAny().orElseThrow();
  }

  /** Returns null if no group serves the key. */
  DirectGroup owner(String key) {
    List<DirectGroup> owners = groups.stream().filter(group -> group.serves(key)).toList();
    assertThat(owners).as("owners of '%s'", key).hasSizeLessThan(2);
    return owners.isEmpty() ? null : owners.get(0);
  }

  /** The key's value, or "absent", or "not served". */
  String get(String key) {
    DirectGroup owner = owner(key);
    return owner == null
        ? "not served"
        : owner
            .store()
            .get(bytes(key))
            .map(each -> new String(each.value(), UTF_8))
            .orElse("absent");
  }

  void put(String key, String value) {
    owner(key).store().put(bytes(key), bytes(value));
  }

  void resume() {
    for (DirectGroup source : groups) {
      Move plan = source.status().outgoing();
      if (plan != null) {
        source.finish(plan, named(plan.target()));
      }
    }
  }

  /**
   * Takes the options of {@code shards reconcile --apply}, and returns the lines that it prints.
   */
  List<String> reconcile(String... options) {
    return reconcile(() -> {}, options);
  }

  /** The hook runs before each rewrite, and may throw to interrupt the command. */
  List<String> reconcile(Runnable hook, String... options) {
    List<String> given = List.of(options);
    Reconciliation plan =
        new Reconciliation(
            groups.stream().map(DirectGroup::status).toList(),
            groups.stream()
                .filter(group -> !group.status().identity().generation().equals(group.generation()))
                .map(group -> group.name)
                .collect(Collectors.toSet()),
            new Setup.Consent(
                given.contains("--take-over"),
                given.contains("--give-up"),
                given.stream()
                    .filter(option -> option.startsWith("--keep "))
                    .map(option -> option.substring("--keep ".length()))
                    .toList()));
    DirectGroup.introduce(groups);
    plan.apply((name, rewrite, isFinal) -> {
      hook.run();
      DirectGroup group = named(name);
      String generation = isFinal ? group.generation() : group.status().identity().generation();
      group.approved(Operation.REWRITE, out -> rewrite.writeTo(out.text(generation)));
      return group.status();
    });
    resume();
    List<String> lines = new ArrayList<>(plan.outcome().changes());
    lines.addAll(plan.outcome().lost());
    return lines;
  }
}
