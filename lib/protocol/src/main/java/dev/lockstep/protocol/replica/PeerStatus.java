package dev.lockstep.protocol.replica;

import org.jspecify.annotations.NullMarked;

/**
 * What a replica has seen of a peer.
 *
 * @param silentMicros the time since its last STATUS
 * @param answers whether it has answered a recent probe
 * @param votes how many of its votes have arrived
 * @param signals see {@link dev.lockstep.protocol.message.Signals}
 */
@NullMarked
public record PeerStatus(
    long silentMicros,
    boolean answers,
    long votes,
    long regency,
    long lastDelivered,
    long signals) {}
