/** Reads files as people save them. */
package dev.lockstep.cli.input;
