package dev.lockstep.replica.health;

import dev.lockstep.replica.Condition;
import dev.lockstep.replica.Condition.Code;
import dev.lockstep.replica.repair.StorageCare;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/**
 * The conditions that never make a replica unready: those of its space, its certificates and the
 * checks on its service. Any thread.
 */
@NullMarked
public record Remarks(
    Supplier<List<Condition>> ofTheMachine, StorageCare care, ServiceWatch service) {
  /** Those that {@code /status} also lists as {@code warnings}. */
  static final Set<Code> WARNINGS =
      Set.of(
          Code.CERTIFICATE_EXPIRING,
          Code.STORE_TOO_LARGE,
          Code.STORAGE_DAMAGED,
          Code.DISK_FULL,
          Code.RESULTS_VARY,
          Code.CODE_FINDING,
          Code.MIGRATION_FAILED,
          Code.TIMER_FAILED,
          Code.SERVICE_WARNING,
          Code.SERVICE_DEGRADED);

  List<Condition> all() {
    List<Condition> all = new ArrayList<>(care.conditions());
    all.addAll(ofTheMachine.get());
    service.warnings().forEach(text -> all.add(Code.RESULTS_VARY.because(text)));
    service.findings().forEach(text -> all.add(Code.CODE_FINDING.because(text)));
    service.inForce().warning().ifPresent(text -> all.add(Code.MIGRATION_FAILED.because(text)));
    service.timerWarning().ifPresent(text -> all.add(Code.TIMER_FAILED.because(text)));
    return all;
  }
}
