/** The commands that set up a project or a shell. */
package dev.lockstep.cli.setup;
