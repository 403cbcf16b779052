/** The log of a replica, the files beside it, and their disk. Not API. */
package dev.lockstep.replica.log;
