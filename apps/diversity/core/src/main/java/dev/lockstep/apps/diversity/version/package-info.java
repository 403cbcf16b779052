/** Compares versions by the rules of their ecosystems. */
package dev.lockstep.apps.diversity.version;
