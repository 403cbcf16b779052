// Runs calls of a module under Node's own WebAssembly. Each line of the input is an entry point and
// its arguments, separated by tabs. It prints each result, and then the storage.
const fs = require('fs');
const module_ = new WebAssembly.Module(fs.readFileSync(process.argv[2]));
let storage = new Map();

function call(entry, args) {
  const writes = new Map(storage);
  const iterators = [];
  const words = (at) => new DataView(wasm.memory.buffer, at, 12);
  const bytes = (at, length) => Buffer.from(wasm.memory.buffer, words(at).getUint32(0, true), length);
  const read = (at) => bytes(at, words(at).getUint32(8, true)).toString();
  const pass = (text) => {
    const at = wasm.allocate(text.length);
    bytes(at, text.length).write(text);
    words(at).setUint32(8, text.length, true);
    return at;
  };
  const env = {
    db_read: (key) => (writes.has(read(key)) ? pass(writes.get(read(key))) : 0),
    db_write: (key, value) => writes.set(read(key), read(value)),
    db_remove: (key) => writes.delete(read(key)),
    db_scan: () => iterators.push([...writes.keys()].sort()),
    db_next_value: (id) => (iterators[id - 1].length ? pass(writes.get(iterators[id - 1].shift())) : 0),
    addr_validate: (address) => (/^c[0-9a-f]+-[0-9a-f]+$/.test(read(address)) ? 0 : pass('no')),
  };
  const wasm = new WebAssembly.Instance(module_, { env }).exports;
  const result = JSON.parse(read(wasm[entry](...args.map(pass))));
  if (result.error) return result.error;
  storage = writes;
  return entry === 'query' ? Buffer.from(result.ok, 'base64').toString() : JSON.stringify(result.ok);
}

for (const line of fs.readFileSync(0, 'utf8').trim().split('\n')) {
  const [entry, ...args] = line.split('\t');
  console.log(call(entry, args));
}
for (const key of [...storage.keys()].sort()) console.log(key + '=' + storage.get(key));
