/** Arguments and converters that many commands share. */
package dev.lockstep.cli.options;
