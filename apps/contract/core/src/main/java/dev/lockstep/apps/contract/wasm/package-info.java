/**
 * Checks and runs WebAssembly modules so that every replica gets the same result and the same gas.
 * Every number and every rule here is part of the contract rules: a change needs a new version, and
 * the engine must reproduce the gas that the tests record.
 */
package dev.lockstep.apps.contract.wasm;
