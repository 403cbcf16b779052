package dev.lockstep.sql.tests.wire;

import com.zaxxer.hikari.HikariDataSource;
import dev.lockstep.sql.tests.wire.Front.Server;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.jobrunr.configuration.JobRunr;
import org.jobrunr.jobs.lambdas.JobRequest;
import org.jobrunr.jobs.lambdas.JobRequestHandler;
import org.jobrunr.jobs.states.StateName;
import org.jobrunr.scheduling.JobRequestScheduler;
import org.jobrunr.server.BackgroundJobServerConfiguration;
import org.jobrunr.storage.StorageProvider;
import org.jobrunr.storage.sql.common.SqlStorageProviderFactory;
import org.quartz.Job;
import org.quartz.JobBuilder;
import org.quartz.JobExecutionContext;
import org.quartz.Scheduler;
import org.quartz.TriggerBuilder;
import org.quartz.impl.SchedulerRepository;
import org.quartz.impl.StdSchedulerFactory;
import org.springframework.batch.core.configuration.support.MapJobRegistry;
import org.springframework.batch.core.job.JobExecution;
import org.springframework.batch.core.job.parameters.JobParametersBuilder;
import org.springframework.batch.core.launch.support.TaskExecutorJobOperator;
import org.springframework.batch.core.repository.JobRepository;
import org.springframework.batch.core.repository.support.JdbcJobRepositoryFactoryBean;
import org.springframework.batch.core.step.builder.StepBuilder;
import org.springframework.core.io.ClassPathResource;
import org.springframework.core.task.SimpleAsyncTaskExecutor;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.init.ResourceDatabasePopulator;
import org.springframework.jdbc.support.JdbcTransactionManager;

/**
 * The job queues of {@link ApplicationsTest} that run over pgjdbc, each with four workers. They
 * return how many jobs ran exactly once.
 */
public final class JavaQueues {
  private static final int WORKERS = 4;

  /** The libraries make the objects that count, so they cannot be given one. */
  private static volatile AtomicIntegerArray runs;

  private JavaQueues() {}

  /** A job of JobRunr. */
  public static final class Count implements JobRequest, JobRequestHandler<Count> {
    public int number;

    @Override
    public Class<Count> getJobRequestHandler() {
      return Count.class;
    }

    @Override
    public void run(Count request) {
      runs.incrementAndGet(request.number);
    }
  }

  /** A job of Quartz. */
  public static final class Tick implements Job {
    @Override
    public void execute(JobExecutionContext context) {
      runs.incrementAndGet(Integer.parseInt(context.getJobDetail().getKey().getName()));
    }
  }

  static String jobRunr(Server server, int jobs) throws Exception {
    try (HikariDataSource pool = pool(server, jobs)) {
      StorageProvider storage = SqlStorageProviderFactory.using(pool);
      JobRequestScheduler scheduler =
          JobRunr.configure()
              .useStorageProvider(storage)
              .useBackgroundJobServer(
                  BackgroundJobServerConfiguration.usingStandardBackgroundJobServerConfiguration()
                      .andWorkerCount(WORKERS)
                      .andPollIntervalInSeconds(5))
              .initialize()
              .getJobRequestScheduler();
      try {
        scheduler.enqueue(
            IntStream.range(0, jobs)
                .mapToObj(number -> {
                  Count job = new Count();
                  job.number = number;
                  return job;
                }));
        await(() -> storage.countJobs(StateName.SUCCEEDED) == jobs);
      } finally {
        JobRunr.destroy();
      }
    }
    return once();
  }

  static String quartz(Server server, int jobs) throws Exception {
    try (HikariDataSource pool = pool(server, jobs)) {
      new ResourceDatabasePopulator(
              new ClassPathResource("org/quartz/impl/jdbcjobstore/tables_postgres.sql"))
          .execute(pool);
      List<Scheduler> schedulers = new ArrayList<>();
      try {
        for (int i = 0; i < 2; i++) {
          schedulers.add(scheduler(server, "node" + i));
          schedulers.get(i).start();
          // The next one of this name is another object.
          SchedulerRepository.getInstance().remove("shop");
        }
        for (int i = 0; i < jobs; i++) {
          schedulers
              .get(i % 2)
              .scheduleJob(
                  JobBuilder.newJob(Tick.class).withIdentity("" + i).build(),
                  TriggerBuilder.newTrigger().startNow().build());
        }
        await(() ->
            new JdbcTemplate(pool)
                    .queryForObject("SELECT count(*) FROM qrtz_triggers", Integer.class)
                == 0);
      } finally {
        for (Scheduler each : schedulers) {
          each.shutdown(true);
        }
      }
    }
    return once();
  }

  private static Scheduler scheduler(Server server, String name) throws Exception {
    Properties properties = new Properties();
    Map.of(
            "scheduler.instanceName",
            "shop",
            "scheduler.instanceId",
            name,
            "scheduler.idleWaitTime",
            "1000",
            "threadPool.threadCount",
            "" + WORKERS / 2,
            "jobStore.class",
            "org.quartz.impl.jdbcjobstore.JobStoreTX",
            "jobStore.driverDelegateClass",
            "org.quartz.impl.jdbcjobstore.PostgreSQLDelegate",
            "jobStore.isClustered",
            "true",
            "jobStore.dataSource",
            name)
        .forEach((key, value) -> properties.put("org.quartz." + key, value));
    Map.of(
            "provider",
            "hikaricp",
            "driver",
            "org.postgresql.Driver",
            "URL",
            server.url(),
            "maxConnections",
            "5")
        .forEach(
            (key, value) -> properties.put("org.quartz.dataSource." + name + "." + key, value));
    return new StdSchedulerFactory(properties).getScheduler();
  }

  /**
   * Its repository starts a job at SERIALIZABLE. One step takes the items in chunks, on four
   * threads.
   */
  static String springBatch(Server server, int jobs) throws Exception {
    try (HikariDataSource pool = pool(server, jobs)) {
      new ResourceDatabasePopulator(
              new ClassPathResource("org/springframework/batch/core/schema-postgresql.sql"))
          .execute(pool);
      JdbcTemplate jdbc = new JdbcTemplate(pool);
      jdbc.execute("CREATE TABLE done (number int)");
      JdbcTransactionManager transactions = new JdbcTransactionManager(pool);
      JdbcJobRepositoryFactoryBean factory = new JdbcJobRepositoryFactoryBean();
      factory.setDataSource(pool);
      factory.setTransactionManager(transactions);
      factory.afterPropertiesSet();
      JobRepository repository = factory.getObject();
      Queue<Integer> items = new ConcurrentLinkedQueue<>(IntStream.range(0, jobs).boxed().toList());
      SimpleAsyncTaskExecutor threads = new SimpleAsyncTaskExecutor();
      threads.setConcurrencyLimit(WORKERS);
      TaskExecutorJobOperator launcher = new TaskExecutorJobOperator();
      launcher.setJobRepository(repository);
      launcher.setJobRegistry(new MapJobRegistry());
      launcher.afterPropertiesSet();
      JobExecution execution =
          launcher.start(
              new org.springframework.batch.core.job.builder.JobBuilder("load", repository)
                  .start(
                      new StepBuilder("count", repository)
                          .<Integer, Integer>chunk(5)
                          .transactionManager(transactions)
                          .reader(items::poll)
                          .writer(chunk ->
                              chunk.forEach(
                                  number -> jdbc.update("INSERT INTO done VALUES (?)", number)))
                          .taskExecutor(threads)
                          .build())
                  .build(),
              new JobParametersBuilder().toJobParameters());
      jdbc.queryForList("SELECT number FROM done", Integer.class).forEach(runs::incrementAndGet);
      return execution.getStatus() + " " + once();
    }
  }

  private static HikariDataSource pool(Server server, int jobs) {
    runs = new AtomicIntegerArray(jobs);
    HikariDataSource pool = new HikariDataSource();
    pool.setJdbcUrl(server.url());
    return pool;
  }

  private static void await(BooleanSupplier isDone) throws InterruptedException {
    while (!isDone.getAsBoolean()) {
      Thread.sleep(500);
    }
  }

  private static String once() {
    return "once " + IntStream.range(0, runs.length()).filter(job -> runs.get(job) == 1).count();
  }
}
