/** The commands {@code gateway} and {@code console}. */
package dev.lockstep.cli.gateway;
