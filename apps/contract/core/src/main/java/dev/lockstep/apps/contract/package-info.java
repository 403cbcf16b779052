/**
 * Contracts that are deployed at run time (docs/applications/contracts.md). Replicas run {@link
 * dev.lockstep.apps.contract.ContractService}, and programs call it through {@link
 * dev.lockstep.apps.contract.ContractClient}.
 */
package dev.lockstep.apps.contract;
