/** The commands for organisations, access rules, and the proposals that the group keeps. */
package dev.lockstep.cli.access;
