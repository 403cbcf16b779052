// Two instances migrate at once, and a migration that fails halfway is corrected.
const { Kysely, Migrator, PostgresDialect, sql } = require('kysely');
const { Pool } = require('pg');

const step = text => ({ up: db => sql.raw(text).execute(db) });
const migrations = {
  1: step("CREATE TABLE person (id serial PRIMARY KEY, name text NOT NULL); INSERT INTO person (name) VALUES ('Ada')"),
  2: step('ALTER TABLE person ADD slug text; UPDATE person SET slug = lower(name)'),
};
const score = value => step(`ALTER TABLE person ADD score int; UPDATE person SET name = upper(name), score = ${value};
  ALTER TABLE person ALTER score SET NOT NULL`);

async function main() {
  const db = new Kysely({ dialect: new PostgresDialect({ pool: new Pool() }) });
  const migrate = async () => {
    const { error } = await new Migrator({ db, provider: { getMigrations: async () => migrations } }).migrateToLatest();
    if (error) console.log('error', error.code ?? error);
  };
  const show = async label => {
    const [row] = await db.selectFrom('person').selectAll().execute();
    console.log(`${label}: ${Object.keys(row)} ${Object.values(row)}`);
  };
  await Promise.all([migrate(), migrate()]);
  await show('migrated');
  migrations[3] = score('NULL');
  await migrate();
  await show('failed');
  migrations[3] = score('0');
  await migrate();
  await show('corrected');
  await db.destroy();
}

main().catch(error => { console.log(error); process.exit(1); });
