/**
 * A store of secrets that no f replicas can read (docs/applications/secrets.md). Replicas run
 * {@link dev.lockstep.apps.secret.SecretService}, and programs call it through {@link
 * dev.lockstep.apps.secret.SecretClient}. All cryptography is Bouncy Castle's.
 */
package dev.lockstep.apps.secret;
