// Four workers that poll too rarely to find a job without a notification.
const { run, makeWorkerUtils, Logger } = require('graphile-worker');
const JOBS = Number(process.env.JOBS);
const logger = new Logger(() => (level, message) => level === 'error' && console.log(message));

async function main() {
  const utils = await makeWorkerUtils({ logger });
  await utils.migrate();
  const runs = new Array(JOBS).fill(0);
  let left = JOBS;
  let finish;
  const finished = new Promise(resolve => { finish = resolve; });
  const runner = await run({
    concurrency: 4, pollInterval: 3600000, noHandleSignals: true, logger, parsedCronItems: [],
    taskList: { count: ({ n }) => { runs[n]++; } },
  });
  runner.events.on('job:complete', () => --left === 0 && finish());
  for (let n = 0; n < JOBS; n++) {
    await utils.addJob('count', { n }, n % 10 === 0 ? { queueName: 'serial' } : {});
  }
  await finished;
  await runner.stop();
  await utils.release();
  console.log('once', runs.filter(count => count === 1).length);
}

main().catch(error => { console.log(error); process.exit(1); });
