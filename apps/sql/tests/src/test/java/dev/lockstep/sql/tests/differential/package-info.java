/**
 * Runs generated statements on a plain engine and on a replicated database, and compares them.
 *
 * <p>{@code Workload} generates the statements of a seed and tracks the schema. {@code Comparison}
 * runs each on both sides, and {@code Oracle} compares the answers as far as SQL defines them.
 * {@code Settings} lists the system properties.
 */
package dev.lockstep.sql.tests.differential;
