/** The {@code lockstep ledger} and {@code lockstep notary} commands. */
package dev.lockstep.cli.ledger;
