/** The commands that make, protect and trust keys and certificates. */
package dev.lockstep.cli.keys;
