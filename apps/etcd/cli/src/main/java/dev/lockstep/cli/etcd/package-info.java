/** The {@code lockstep etcd} command. */
package dev.lockstep.cli.etcd;
