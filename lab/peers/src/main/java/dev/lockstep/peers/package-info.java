/**
 * Other replicated systems with a service that does nothing, as sides of the comparison. Settings
 * are those that their authors recommend, for a machine whose few processors all sides share.
 */
package dev.lockstep.peers;
