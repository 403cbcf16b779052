// Two migrations in one run, then one that fails and is corrected.
const knex = require('knex')({ client: 'pg', connection: { database: process.env.PGDATABASE } });

const migrations = {
  async person(db) {
    await db.schema.createTable('person', (table) => {
      table.increments();
      table.text('name');
    });
    await db('person').insert({ name: 'Ada' });
  },
  async slug(db) {
    await db.schema.alterTable('person', (table) => table.text('slug'));
    await db('person').update({ slug: db.raw('lower(name)') });
    await db.schema.alterTable('person', (table) => table.text('slug').notNullable().alter());
  },
};
const addScore = (score) => async (db) => {
  await db.schema.createTable('badge', (table) => table.integer('person_id').references('person.id'));
  await db.schema.alterTable('person', (table) => table.integer('score'));
  await db('person').update({ name: db.raw('upper(name)'), score });
  await db.schema.alterTable('person', (table) => table.dropNullable('score'));
};
const migrationSource = {
  getMigrations: async () => Object.keys(migrations),
  getMigrationName: (name) => name,
  getMigration: async (name) => ({ up: migrations[name], down: async () => {} }),
};

async function show(label) {
  const [row] = await knex('person');
  const applied = await knex('knex_migrations').orderBy('id').pluck('name');
  console.log(`${label}: ${Object.keys(row)} ${Object.values(row)}`, applied, await knex.schema.hasTable('badge'));
}

async function main() {
  await knex.migrate.latest({ migrationSource });
  await show('migrated');
  migrations.score = addScore(null);
  await knex.migrate.latest({ migrationSource }).catch((error) => console.log('error', error.code));
  await show('failed');
  migrations.score = addScore(0);
  await knex.migrate.latest({ migrationSource });
  await show('corrected');
  await knex.destroy();
}

main();
