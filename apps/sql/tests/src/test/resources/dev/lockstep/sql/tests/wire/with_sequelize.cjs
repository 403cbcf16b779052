// A schema with an enum, synchronized twice; records; a commit and a rollback.
const { DataTypes, Sequelize } = require('sequelize');

const { PGDATABASE, PGUSER, PGPASSWORD, PGHOST: host, PGPORT: port } = process.env;
const db = new Sequelize(PGDATABASE, PGUSER, PGPASSWORD, { dialect: 'postgres', host, port, logging: false });
const Owner = db.define('owner', { name: { type: DataTypes.STRING, unique: true } });
const Task = db.define('task', { state: DataTypes.ENUM('open', 'done'), due: DataTypes.DATE });
Owner.hasMany(Task);

async function main() {
  await db.sync();
  await db.sync();
  const ada = await Owner.create({ name: 'Ada' });
  const open = { state: 'open', due: new Date('2024-07-01T09:00Z'), ownerId: ada.id };
  await Task.bulkCreate([open, open]);
  await db.transaction(async (transaction) => {
    const task = await Task.findByPk(1, { transaction, lock: true });
    await task.update({ state: 'done' }, { transaction });
  });
  await db
    .transaction(async (transaction) => {
      await Task.destroy({ where: {}, transaction });
      await Owner.create({ name: 'Ada' }, { transaction });
    })
    .catch((error) => console.log(error.name, error.fields));
  const found = await Owner.findOne({ where: { name: 'Ada' }, include: Task, order: [[Task, 'id']] });
  console.log(found.tasks.map((task) => [task.id, task.state, task.due]));
  await Task.destroy({ where: { state: 'done' } });
  for (const name of ['Ada', 'Grace']) {
    const [owner, created] = await Owner.findOrCreate({ where: { name } });
    console.log(owner.name, created);
  }
  console.log('left', await Task.count());
  await db.close();
}

main();
