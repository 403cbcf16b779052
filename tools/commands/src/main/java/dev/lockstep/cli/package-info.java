/**
 * The {@code lockstep} command, and the kit that applications build their commands with. {@link
 * dev.lockstep.cli.Main} finds the subcommands and turns what goes wrong into one sentence and an
 * exit code; each {@code ...Command} is one of them, and says in its annotations what {@code
 * --help} shows. An {@link dev.lockstep.cli.Application} adds subcommands from another module.
 */
package dev.lockstep.cli;
