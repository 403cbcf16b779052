/** The measurements of {@code lockstep fabric bench} and {@code evaluate}. */
package dev.lockstep.fabric.bench;
