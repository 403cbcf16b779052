/** The subcommands of {@code lockstep view}, which change a group. */
package dev.lockstep.cli.view;
