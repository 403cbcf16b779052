/**
 * One replica of a service: {@link dev.lockstep.replica.ServiceReplica} is what others see of it,
 * {@link dev.lockstep.replica.assembly.ReplicaAssembly} puts the protocol, the network, the log and
 * the service together.
 *
 * <h2>Threads</h2>
 *
 * <pre>
 * protocol loop   owns the protocol core and the channels to the other replicas  {@link dev.lockstep.replica.runtime.ProtocolLoop}, {@link dev.lockstep.replica.assembly.LoopPorts}, {@link dev.lockstep.replica.clients.ClientRoutes}
 * client loops    read, decode, hash and check requests; encode and write replies  {@link dev.lockstep.replica.clients.ClientGate}, {@link dev.lockstep.replica.clients.RequestIntake}, {@link dev.lockstep.replica.clients.ClientLane}
 * executor        runs the service, batch by batch, and reads between batches; the protocol loop does if that takes less  {@link dev.lockstep.replica.execution.ServiceExecutor}
 * signatures      check clients' signatures on requests that peers brought  {@link dev.lockstep.replica.clients.SignatureWorker}
 * checkpoints     streams states to storage  {@link dev.lockstep.replica.checkpoints.CheckpointHost}
 * reader          reads old decisions and pieces of checkpoints for other replicas
 * log             writes and syncs, when the durability asks for it
 * </pre>
 *
 * <p>Threads share no state. What one has for another goes over in bundles: all requests of one
 * turn of a client loop are one hand-over, and so are all replies, batches and signatures of one
 * turn of the protocol loop. The end of a turn ({@code endTurn}) is where the leader proposes,
 * where records reach the log, and where everything leaves.
 *
 * <p>Whoever asks for more than it may is read in small pieces: clients on their loops ({@link
 * dev.lockstep.replica.clients.Penalties}), replicas on the protocol loop ({@link
 * dev.lockstep.replica.peers.FloodingPeers}).
 */
package dev.lockstep.replica;
