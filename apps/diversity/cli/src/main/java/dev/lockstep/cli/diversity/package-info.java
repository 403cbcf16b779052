/** The {@code lockstep diversity} command. */
package dev.lockstep.cli.diversity;
