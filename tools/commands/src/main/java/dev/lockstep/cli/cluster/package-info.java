/** The commands that run the replicas of a folder, and the choice of their service. */
package dev.lockstep.cli.cluster;
