// Four instances start at once, and work off one queue.
const PgBoss = require('pg-boss');
const JOBS = Number(process.env.JOBS);

async function main() {
  const bosses = [1, 2, 3, 4].map(() => new PgBoss({ max: 2 }));
  bosses.forEach(boss => boss.on('error', error => console.log('error', error.message)));
  await Promise.all(bosses.map(boss => boss.start()));
  await bosses[0].createQueue('mail');
  await bosses[0].createQueue('unused');
  await bosses[0].deleteQueue('unused');
  await bosses[0].send('mail', { n: 0 });
  await bosses[0].insert(Array.from({ length: JOBS - 1 }, (_, n) => ({ name: 'mail', data: { n: n + 1 } })));

  const runs = new Array(JOBS).fill(0);
  await Promise.all(bosses.map(async boss => {
    for (let jobs; (jobs = await boss.fetch('mail')).length > 0; ) {
      runs[jobs[0].data.n]++;
      await boss.complete('mail', jobs[0].id);
    }
  }));
  console.log('once', runs.filter(count => count === 1).length);

  await bosses[1].send('mail', {}, { retryLimit: 1 });
  await new Promise(resolve => bosses[1].work('mail', { includeMetadata: true, pollingIntervalSeconds: 0.5 }, async ([job]) => {
    console.log('try', job.retryCount);
    if (job.retryCount === 0) throw new Error('not yet');
    resolve();
  }));
  await bosses[2].maintain();
  await Promise.all(bosses.map(boss => boss.stop()));
}

main().catch(error => { console.log(error); process.exit(1); });
