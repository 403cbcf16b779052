/**
 * How the operators of the nodes govern the service together. Each node signs approvals with its
 * replica's key. A channel is added or removed, and a node joins or leaves, when enough nodes have
 * approved the same {@link dev.lockstep.fabric.consortium.Proposal}.
 */
package dev.lockstep.fabric.consortium;
