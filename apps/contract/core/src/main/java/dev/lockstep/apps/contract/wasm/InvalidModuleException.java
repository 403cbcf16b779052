package dev.lockstep.apps.contract.wasm;

import org.jspecify.annotations.NullMarked;

/** A module cannot be a contract. The message is the same on every machine; a cause need not be. */
@NullMarked
public final class InvalidModuleException extends Exception {
  InvalidModuleException(String reason) {
    super(reason);
  }

  InvalidModuleException(String reason, Throwable cause) {
    super(reason, cause);
  }
}
