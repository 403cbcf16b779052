/** What the operator describes: the images, which replica runs which, and past replacements. */
package dev.lockstep.apps.diversity.pool;
