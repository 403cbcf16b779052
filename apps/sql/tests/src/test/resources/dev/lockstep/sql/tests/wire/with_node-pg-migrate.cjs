// A migration that fails halfway is corrected.
const fs = require('fs');
const runner = require('node-pg-migrate').default;
const { Client } = require('pg');

const write = (n, text) => fs.writeFileSync(`steps/170000000000${n}_step.sql`, text);
const score = value => write(3, `ALTER TABLE person ADD score int; UPDATE person SET name = upper(name), score = ${value};
  ALTER TABLE person ALTER score SET NOT NULL`);

async function migrate(label) {
  const client = new Client();
  await client.connect();
  const logger = { info() {}, warn() {}, error() {} };
  await runner({ dbClient: client, dir: 'steps', migrationsTable: 'steps', direction: 'up', singleTransaction: true, logger })
    .catch(error => console.log('error', error.code ?? error));
  const [row] = (await client.query('SELECT * FROM person')).rows;
  console.log(`${label}: ${Object.keys(row)} ${Object.values(row)}`);
  await client.end();
}

async function main() {
  fs.mkdirSync('steps');
  write(1, "CREATE TABLE person (id serial PRIMARY KEY, name text NOT NULL); INSERT INTO person (name) VALUES ('Ada')");
  write(2, 'ALTER TABLE person ADD slug text; UPDATE person SET slug = lower(name)');
  await migrate('migrated');
  score('NULL');
  await migrate('failed');
  score('0');
  await migrate('corrected');
}

main().catch(error => { console.log(error); process.exit(1); });
