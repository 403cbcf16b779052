/** How commands learn the health of replicas here and elsewhere, and whether one may stop. */
package dev.lockstep.cli.health;
