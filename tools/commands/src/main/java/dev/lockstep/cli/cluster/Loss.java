package dev.lockstep.cli.cluster;

import java.io.PrintWriter;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/**
 * Something of an application that a change or a restore would lose or expose.
 *
 * @param name by which the operator can give it up
 * @param danger a sentence without a full stop
 * @param remedy the same
 */
@NullMarked
public record Loss(String name, String danger, String remedy) {
  /** The help of the option that names them. */
  public static final String HELP =
      "Go on although these secrets would be lost, exposed or left without an owner.";

  private static final int NAMED_MAX = 20;

  /** Why the step is refused; or else lists what the operator gives up. */
  public static Optional<String> refusal(
      List<Loss> losses, Predicate<String> isGivenUp, PrintWriter out) {
    List<Loss> kept = losses.stream().filter(each -> !isGivenUp.test(each.name)).toList();
    if (kept.isEmpty()) {
      losses.forEach(each -> out.println("WARNING: given up: " + each.danger + "."));
      out.flush();
      return Optional.empty();
    }
    return Optional.of(
        "nothing was changed: %s; %s, or accept that with --give-up %s%s"
            .formatted(
                kept.get(0).danger,
                kept.get(0).remedy,
                kept.stream().map(Loss::name).limit(NAMED_MAX).collect(Collectors.joining(",")),
                kept.size() > NAMED_MAX ? " and " + (kept.size() - NAMED_MAX) + " more" : ""));
  }
}
