/** The connections to other replicas, and what arrives on them. Not API. */
package dev.lockstep.replica.peers;
