/** {@code lockstep bench --growth}: what features cost as the data grows and the group ages. */
package dev.lockstep.cli.lab.growth;
