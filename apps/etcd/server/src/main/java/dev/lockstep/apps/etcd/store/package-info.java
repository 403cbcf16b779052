/**
 * The replicated, deterministic half of the etcd API: keys with revisions, leases, events and
 * access rules. It checks every command, because a gateway may be hostile.
 */
package dev.lockstep.apps.etcd.store;
