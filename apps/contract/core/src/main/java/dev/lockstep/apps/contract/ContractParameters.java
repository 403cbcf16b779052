package dev.lockstep.apps.contract;

import dev.lockstep.config.Units;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/**
 * The parameters of a group for contracts.
 *
 * @param clientGas what a client may use in one second of the group's time before it is refused
 * @param storageBytes the quota of each contract
 */
@NullMarked
public record ContractParameters(long clientGas, long storageBytes) {
  /** Marks such a group. Later rules are versions of the service, so its value stays the same. */
  public static final String MARK = "lockstep.contract";

  /** The value of the mark. */
  public static final String VERSION = "1";

  static final String CLIENT_GAS = "contract.client-gas";
  private static final String STORAGE = "contract.storage";

  /**
   * Reads them.
   *
   * @throws IllegalArgumentException with one sentence
   */
  public static ContractParameters of(Map<String, String> parameters) {
    if (!parameters.getOrDefault(MARK, VERSION).equals(VERSION)) {
      throw new IllegalArgumentException(
          MARK
              + " is "
              + parameters.get(MARK)
              + ", but this release knows only version "
              + VERSION);
    }
    for (String name : parameters.keySet()) {
      if (name.startsWith("contract.") && !List.of(CLIENT_GAS, STORAGE).contains(name)) {
        throw new IllegalArgumentException(
            "there is no parameter " + name + "; contracts have " + CLIENT_GAS + " and " + STORAGE);
      }
    }
    String gas = parameters.getOrDefault(CLIENT_GAS, "4000000");
    if (!gas.matches("[1-9][0-9]{0,14}")) {
      throw new IllegalArgumentException(
          CLIENT_GAS + " must be a whole number from 1, like 4000000");
    }
    long storage = Units.SIZE.parse(parameters.getOrDefault(STORAGE, "1GiB")).orElse(0L);
    if (storage < 1) {
      throw new IllegalArgumentException(STORAGE + " must be a size with its unit, like 100MiB");
    }
    return new ContractParameters(Long.parseLong(gas), storage);
  }
}
