package dev.lockstep.protocol.view;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.rules.ViewChangeRule;
import dev.lockstep.protocol.view.View.Mode;
import dev.lockstep.protocol.view.View.RequestAuthentication;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.function.UnaryOperator;

/** Views for tests: replicas 0 to n-1, each leading in turn. */
public final class Views {
  private Views() {}

  public static View byzantine(int n, int faults, int window) {
    return View.genesis(
        Mode.BYZANTINE,
        window,
        Collections.nCopies(n, 1),
        faults,
        limits(RequestAuthentication.VOUCHED));
  }

  public static View crash(int n, int faults, int window) {
    return View.genesis(
        Mode.CRASH,
        window,
        Collections.nCopies(n, 1),
        faults,
        limits(RequestAuthentication.VOUCHED));
  }

  public static View weighted(Mode mode, int faults, Integer... weights) {
    return View.genesis(mode, 1, List.of(weights), faults, limits(RequestAuthentication.VOUCHED));
  }

  public static Limits limits(RequestAuthentication authentication) {
    return Limits.defaults(authentication);
  }

  /** The key of the manager of {@link #managed}. */
  public static final Bytes MANAGER = new Bytes("manager".getBytes(StandardCharsets.UTF_8));

  /** The same view with one manager. */
  public static View managed(View view) {
    return view.managedBy(new View.Managers(List.of(MANAGER), 1));
  }

  /** What comes of a change that is in order and was ordered at the instance in regency 0. */
  public static View after(View base, long instance, UnaryOperator<ViewChange> change) {
    return ViewChangeRule.STANDARD.next(change.apply(ViewChange.of(base)), base, instance, 0);
  }

  /** The same view with other limits. */
  public static View with(View view, Limits limits) {
    return new View(
        view.id(),
        view.firstInstance(),
        view.mode(),
        view.window(),
        view.members(),
        view.faults(),
        view.leaderOrder(),
        view.regencyBase(),
        limits);
  }

  public static QuorumSystem quorums(View view) {
    return new QuorumSystem(view, QuorumRule.STANDARD);
  }

  /** A valid view of at most {@code most} replicas with random weights. */
  public static View random(Random random, Mode mode, int window, int most) {
    int factor = mode == Mode.BYZANTINE ? 3 : 2;
    while (true) {
      int faults = random.nextInt((most - 1) / factor + 1);
      int n = factor * faults + 1 + random.nextInt(most - factor * faults);
      int heaviest = 1 + random.nextInt(5);
      List<Integer> weights = new ArrayList<>();
      for (int i = 0; i < n; i++) {
        weights.add(1 + random.nextInt(heaviest));
      }
      List<Integer> sorted = new ArrayList<>(weights);
      sorted.sort(Collections.reverseOrder());
      int total = weights.stream().mapToInt(weight -> weight).sum();
      int top = sorted.subList(0, faults).stream().mapToInt(weight -> weight).sum();
      if (total > factor * top) {
        return View.genesis(mode, window, weights, faults, limits(RequestAuthentication.VOUCHED));
      }
    }
  }

  /** Any view, with learners and managers. */
  public static View any(Random random) {
    Mode mode = Mode.values()[random.nextInt(2)];
    View view = random(random, mode, 1 + random.nextInt(9), 12);
    View.Managers managers =
        random.nextBoolean() ? View.Managers.NOBODY : new View.Managers(keys(random, 3), 2);
    List<View.Member> learners = new ArrayList<>();
    for (int id = 20; random.nextBoolean(); id++) {
      learners.add(new View.Member(id, 1, bytes(random), bytes(random)));
    }
    return new View(
        random.nextInt(100),
        random.nextInt(1000),
        mode,
        view.window(),
        view.members(),
        view.faults(),
        view.leaderOrder(),
        random.nextInt(50),
        random.nextBoolean() ? view.limits() : view.limits().with(9, 9, 1 + random.nextInt(9)),
        learners,
        managers,
        random.nextBoolean() ? List.of() : keys(random, 2));
  }

  /** Of short random keys some may be the same, and nobody is named twice. */
  private static List<Bytes> keys(Random random, int count) {
    Set<Bytes> keys = new LinkedHashSet<>();
    while (keys.size() < count) {
      keys.add(bytes(random));
    }
    return List.copyOf(keys);
  }

  static Bytes bytes(Random random) {
    byte[] bytes = new byte[1 + random.nextInt(40)];
    random.nextBytes(bytes);
    return new Bytes(bytes);
  }
}
