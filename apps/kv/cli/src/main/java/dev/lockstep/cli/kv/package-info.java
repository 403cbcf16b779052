/**
 * The commands {@code kv} and {@code map}, with their shell and the files that they load and
 * export.
 */
package dev.lockstep.cli.kv;
