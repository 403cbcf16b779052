/** What a replica reports: its status, conditions, metrics and admin endpoint. Not API. */
package dev.lockstep.replica.health;
