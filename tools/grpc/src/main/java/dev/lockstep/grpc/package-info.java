/** Starts and stops the gRPC servers of applications. */
package dev.lockstep.grpc;
