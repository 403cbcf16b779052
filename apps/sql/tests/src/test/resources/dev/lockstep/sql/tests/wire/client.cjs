// Prints what node-postgres gets. The argument is the folder that has the module pg.
const {Client} = require(`${process.argv[2]}/pg`);

async function main() {
  const client = new Client();
  await client.connect();
  const show = async (...query) => {
    try {
      const {command, rowCount, rows} = await client.query(...query);
      console.log(command, rowCount, JSON.stringify(rows));
    } catch (error) {
      console.log(error.code, error.message, error.constraint, error.column, error.detail);
    }
  };
  await show("CREATE TYPE kind AS ENUM ('cat', 'dog')");
  await show(`CREATE TABLE pet (id serial PRIMARY KEY, name text NOT NULL UNIQUE, kind kind,
    data jsonb, legs int[] CHECK (legs[1] > 0), born timestamptz, photo bytea)`);
  const insert = 'INSERT INTO pet VALUES (DEFAULT, $1, $2, $3, $4, $5, $6) RETURNING *';
  await show(insert, ['Tom', 'cat', {a: [1]}, [4], new Date(1e12), Buffer.from([0, 255])]);
  await show(insert, ["O'Rex; --", 'dog', null, null, null, null]);
  await show(insert, ['Tom', 'cat', null, null, null, null]);
  await show(insert, [null, 'cat', null, null, null, null]);
  await show(insert, ['Eel', 'cat', null, [0], null, null]);
  await show(insert, ['Nemo', 'fish', null, null, null, null]);
  for (const id of [1, null]) {
    await show('SELECT name FROM pet WHERE id = $1 OR $1 IS NULL ORDER BY id', [id]);
    await show('SELECT name FROM pet WHERE $1::int IS NULL OR id = $1 ORDER BY id', [id]);
  }
  await show('SELECT $2 AS second, name FROM pet WHERE kind = $1 OR $1 IS NULL LIMIT $3', ['dog', 'x', 1]);
  await show('SELECT id FROM pet WHERE id = ANY($1) AND data ? $2 AND data @> $3', [[1, 2], 'a', {a: [1]}]);
  await show({name: 'named', text: 'SELECT count(*) FROM pet WHERE id > $1', values: [0]});
  await show({name: 'named', text: 'SELECT count(*) FROM pet WHERE id > $1', values: [1]});
  await show('BEGIN');
  await show('SELECT pg_try_advisory_xact_lock($1)', [5]);
  await show('UPDATE pet SET name = $1 || name WHERE id = $2', ['Sir ', 1]);
  await show('ROLLBACK');
  await show("SELECT set_config('TimeZone', $1, false)", ['UTC']);
  await show('SELECT name, born::text FROM pet ORDER BY id');
  await client.end();
  console.log('done');
}

main();
