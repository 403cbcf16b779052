// Uses Node's etcd3 package. The argument is the endpoint.
const assert = require('assert');
const { Etcd3 } = require('etcd3');

async function main() {
  const etcd = new Etcd3({ hosts: process.argv[2] });
  const watcher = await etcd.watch().prefix('node/').create();
  const event = kind => new Promise(resolve => watcher.once(kind, resolve));

  const put = event('put');
  await etcd.put('node/a').value('1');
  assert.strictEqual((await put).value.toString(), '1');
  await etcd.stm().transact(async tx => tx.put('node/a').value(await tx.get('node/a').number() + 1));
  assert.deepStrictEqual(await etcd.getAll().prefix('node/').strings(), { 'node/a': '2' });

  const lease = etcd.lease(10);
  await lease.put('node/session').value('');
  await lease.keepaliveOnce();
  const deleted = event('delete');
  await lease.revoke();
  assert.strictEqual((await deleted).key.toString(), 'node/session');

  await etcd.lock('node-lock').do(() => assert.rejects(etcd.lock('node-lock').acquire()));
  const election = etcd.election('node-election');
  const campaign = election.campaign('me');
  await campaign.wait();
  assert.strictEqual((await election.observe()).leader(), 'me');
  await campaign.resign();
  await watcher.cancel();
}

main().then(() => process.exit(0), error => { console.error(error); process.exit(1); });
