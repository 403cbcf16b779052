/** The command that finishes an upgrade of Lockstep. */
package dev.lockstep.cli.upgrade;
