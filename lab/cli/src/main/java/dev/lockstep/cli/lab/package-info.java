/** The commands that demonstrate, simulate and measure groups. */
package dev.lockstep.cli.lab;
