/** The log of commands and replicas. */
package dev.lockstep.cli.log;
