/** Finds damage in stored data, repairs it from peers, and vouches for backups. Not API. */
package dev.lockstep.replica.repair;
