/**
 * A ledger around any service: a Merkle tree over commands and results, in the formats of
 * transparency logs (docs/applications/ledger.md). Replicas run {@link
 * dev.lockstep.apps.ledger.Ledger}, and clients use {@link dev.lockstep.apps.ledger.LedgerClient}.
 */
package dev.lockstep.apps.ledger;
