/** How an application takes part in {@code lockstep bench --growth}. */
package dev.lockstep.cli.growth;
