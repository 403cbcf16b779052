/** The commands that read a replica's log, back it up and restore it. */
package dev.lockstep.cli.backup;
