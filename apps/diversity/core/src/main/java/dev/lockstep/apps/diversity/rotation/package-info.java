/** Replaces a replica of a running group, in steps that survive an interruption. */
package dev.lockstep.apps.diversity.rotation;
