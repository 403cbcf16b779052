/** The loads that measure a server of the etcd API. */
package dev.lockstep.apps.etcd.bench;
