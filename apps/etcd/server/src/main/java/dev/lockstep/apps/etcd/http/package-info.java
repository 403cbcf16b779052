/**
 * etcd's HTTP interface on the gRPC port: the probes, and the JSON form of the gRPC services that
 * it is given.
 */
package dev.lockstep.apps.etcd.http;
