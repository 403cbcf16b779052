package dev.lockstep.springboot;

import dev.lockstep.client.ServiceProxy;
import dev.lockstep.config.ClientDirectory;
import dev.lockstep.config.ReplicaDirectory;
import dev.lockstep.replica.ServiceReplica;
import dev.lockstep.services.counter.CounterService;
import io.micrometer.core.instrument.MeterRegistry;
import java.io.IOException;
import java.nio.file.Path;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;

/** An application with an embedded replica and a client. Spring closes both with the context. */
@SpringBootApplication
class CounterApplication {
  @Bean
  ServiceReplica replica(@Value("${lockstep.replica}") String folder, MeterRegistry meters)
      throws IOException {
    return ServiceReplica.builder(ReplicaDirectory.open(Path.of(folder)), new CounterService())
        .meterRegistry(meters)
        .start();
  }

  @Bean
  ServiceProxy proxy(@Value("${lockstep.client}") String folder, MeterRegistry meters)
      throws IOException {
    return ServiceProxy.builder(ClientDirectory.open(Path.of(folder)))
        .meterRegistry(meters)
        .build();
  }
}
