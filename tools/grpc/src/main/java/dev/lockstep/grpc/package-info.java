/** Starts and stops the gRPC servers of applications, and admits their calls. */
package dev.lockstep.grpc;
