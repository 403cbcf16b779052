/**
 * A notary with Corda's uniqueness rules: it records which transaction consumed which state, and
 * the ledger's receipts are its signature (docs/applications/notary.md). It is not a Corda plug-in.
 */
package dev.lockstep.apps.ledger.notary;
