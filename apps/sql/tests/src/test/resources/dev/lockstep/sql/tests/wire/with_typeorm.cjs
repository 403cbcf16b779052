// Two migrations in one run, then one that fails and is corrected. The result fits the entity.
const { DataSource, EntitySchema, Table, TableColumn } = require('typeorm');

const Person = new EntitySchema({
  name: 'person',
  columns: {
    id: { type: 'int', primary: true, generated: true },
    name: { type: 'text' },
    slug: { type: 'text' },
    score: { type: 'int' },
  },
});

class Person1700000000001 {
  async up(db) {
    const id = { name: 'id', type: 'int', isPrimary: true, isGenerated: true, generationStrategy: 'increment' };
    await db.createTable(new Table({ name: 'person', columns: [id, { name: 'name', type: 'text' }] }));
    await db.query('INSERT INTO person (name) VALUES ($1)', ['Ada']);
  }
}

class Slug1700000000002 {
  async up(db) {
    await db.addColumn('person', new TableColumn({ name: 'slug', type: 'text', isNullable: true }));
    await db.query('UPDATE person SET slug = lower(name)');
    await db.query('ALTER TABLE person ALTER slug SET NOT NULL');
  }
}

const addScore = (score) =>
  class Score1700000000003 {
    async up(db) {
      await db.query('CREATE TABLE badge (person_id int REFERENCES person)');
      await db.query('ALTER TABLE person ADD score int');
      await db.query('UPDATE person SET name = upper(name), score = $1', [score]);
      await db.query('ALTER TABLE person ALTER score SET NOT NULL');
    }
  };

async function migrate(label, ...more) {
  const migrations = [Person1700000000001, Slug1700000000002, ...more];
  const source = await new DataSource({ type: 'postgres', entities: [Person], migrations }).initialize();
  await source.runMigrations().catch((error) => console.log('error', error.code, error.message));
  const [row] = await source.query('SELECT * FROM person');
  console.log(`${label}: ${Object.keys(row)} ${Object.values(row)}`, 'pending', await source.showMigrations());
  return source;
}

async function main() {
  await (await migrate('migrated')).destroy();
  await (await migrate('failed', addScore(null))).destroy();
  const source = await migrate('corrected', addScore(0));
  console.log('differences', (await source.driver.createSchemaBuilder().log()).upQueries);
  await source.manager.save(Person, { name: 'Grace', slug: 'grace', score: 1 });
  console.log(await source.manager.find(Person, { order: { id: 'ASC' } }));
  await source.destroy();
}

main();
