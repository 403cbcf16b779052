/**
 * Identities and genesis blocks with which the ordering service can be tried and measured without
 * the programs of Fabric that usually make them. Not for networks that anybody needs.
 */
package dev.lockstep.fabric.sample;
