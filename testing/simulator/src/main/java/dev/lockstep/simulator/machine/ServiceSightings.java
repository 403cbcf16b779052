package dev.lockstep.simulator.machine;

import dev.lockstep.api.Enrolment;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.message.Request;
import dev.lockstep.protocol.message.ServiceResult;
import dev.lockstep.protocol.port.Delivery;
import dev.lockstep.replica.execution.ExecutionListener;
import dev.lockstep.simulator.Sighting;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/** Shows the checkers what the service of a process does. */
@NullMarked
record ServiceSightings(World world, ReplicaProcess process, SimService service)
    implements ExecutionListener {
  @Override
  public void beforeBatch(Delivery delivery) {
    service.begin(delivery);
  }

  @Override
  public void onExecuted(long instance, boolean isVerified) {
    Digest state = service.takeHashAfter(instance);
    Map<Integer, Enrolment> callers = service.takeAdmittedOrNull(instance);
    if (isVerified) {
      if (callers != null) {
        process.saw(new Sighting.Admitted(process.id(), instance, callers));
      }
      process.saw(new Sighting.Executed(process.id(), instance, state));
      if (process.isCorrect() && service.lastInstance() == instance) {
        world.onServiceVersion(service.versionInForce());
        world.onNumber(service.number());
      }
      if (service.deadline() != Long.MAX_VALUE) {
        process.saw(
            new Sighting.DeadlineSet(service.deadline(), service.deadline() - service.time()));
      }
    }
    // As if a client asked for an attestation after every batch.
    if (world.config().durable()
        && world.config().view().byzantine()
        && service.lastInstance() == instance
        && world.flaw().attests(isVerified && process.replica().inspect().mayAttest(instance))) {
      process.saw(new Sighting.Attested(process.id(), instance, state));
    }
  }

  @Override
  public void onRead(Request read, ServiceResult result) {
    process.saw(
        new Sighting.ReadServed(
            process.id(),
            read.digest(),
            result.digest(),
            service.lastInstance(),
            service.stateHash()));
  }
}
