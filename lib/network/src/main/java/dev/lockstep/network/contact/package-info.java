/**
 * A call over one connection (RULES 61). While a group is busy with many clients, each sends its
 * request to one replica, its contact, and gets the replies of a quorum back from it. Tags under a
 * key for each connection prove who said what, so the contact need not be trusted.
 *
 * <pre>
 * client -&gt; contact -&gt; leader -&gt; followers -&gt; contact -&gt; client
 *      Call       Calls     Calls       Receipts     Answer
 * </pre>
 *
 * <p>{@link dev.lockstep.network.contact.ContactClient} is the client's end, and {@link
 * dev.lockstep.network.contact.ContactServer} the replica's. Neither does I/O or reads a clock, so
 * the simulator runs both. Times are in microseconds.
 */
package dev.lockstep.network.contact;
