/**
 * What measurements share: plots as SVG, Markdown tables, the median and spread of repeated runs,
 * and the CPU time of processes. It depends on nothing but the JDK.
 */
package dev.lockstep.report;
