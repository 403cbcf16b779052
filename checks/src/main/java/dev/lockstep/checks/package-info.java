/**
 * Single-file programs that {@code checks/build.xml} runs from source. They are part of the build,
 * not of the product.
 */
package dev.lockstep.checks;
