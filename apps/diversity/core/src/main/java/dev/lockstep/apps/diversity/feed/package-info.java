/** Reads OSV, NVD and CISA KEV files, and matches their records to the images of a pool. */
package dev.lockstep.apps.diversity.feed;
