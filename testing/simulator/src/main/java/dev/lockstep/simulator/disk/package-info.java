/**
 * A disk in memory that knows what is synced, also of the names in its folders. Programs use it
 * through {@code java.nio.file}, so the real storage code runs on it unchanged.
 */
package dev.lockstep.simulator.disk;
