/**
 * The gateway: a gRPC server that speaks the etcd v3 API to programs, and is a Lockstep client of
 * the store. It keeps nothing on disk, and its clients trust it.
 */
package dev.lockstep.apps.etcd.gateway;
