/** Scores shared flaws, and chooses images and replacements. This package does no I/O. */
package dev.lockstep.apps.diversity.risk;
