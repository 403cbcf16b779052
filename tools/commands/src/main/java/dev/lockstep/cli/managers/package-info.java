/** Collects the managers' signatures for a command of a service. */
package dev.lockstep.cli.managers;
