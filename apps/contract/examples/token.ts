// A token in AssemblyScript, with CosmWasm's interface and no library.
//   instantiate {"supply":1000}                           the sender gets all of it
//   execute     {"transfer":{"to":"CLIENT","amount":5}}
//   query       {"balance":{"address":"CLIENT"}}  or  {"total":{}}

@external("env", "db_read") declare function dbRead(key: usize): usize;
@external("env", "db_write") declare function dbWrite(key: usize, value: usize): void;
@external("env", "db_remove") declare function dbRemove(key: usize): void;
@external("env", "db_scan") declare function dbScan(from: usize, to: usize, order: i32): i32;
@external("env", "db_next_value") declare function dbNextValue(iterator: i32): usize;
@external("env", "addr_validate") declare function addrValidate(address: usize): usize;

const DIGITS = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";
const DONE = '{"ok":{"messages":[],"attributes":[],"events":[],"data":null}}';

export function interface_version_8(): void {}

// A region is an offset, a capacity and a length. Memory lasts for one call, so nothing is freed.
export function allocate(size: u32): usize {
  const region = heap.alloc(12 + size);
  store<u32>(region, <u32>region + 12);
  store<u32>(region, size, 4);
  store<u32>(region, 0, 8);
  return region;
}

export function deallocate(region: usize): void {}

function text(region: usize): string {
  return String.UTF8.decodeUnsafe(load<u32>(region), load<u32>(region, 8));
}

function region(value: string): usize {
  const length = String.UTF8.byteLength(value);
  const made = allocate(length);
  String.UTF8.encodeUnsafe(changetype<usize>(value), value.length, load<u32>(made));
  store<u32>(made, length, 8);
  return made;
}

// The value of a field that is a plain string or a number, or "" if there is none.
function field(json: string, name: string): string {
  let start = json.indexOf('"' + name + '"');
  if (start < 0) return "";
  start += name.length + 2;
  while (start < json.length && ': "'.includes(json.charAt(start))) start++;
  let end = start;
  while (end < json.length && !'",} '.includes(json.charAt(end))) end++;
  return json.substring(start, end);
}

// -1 unless the text is a whole number of at most 18 digits.
function whole(digits: string): i64 {
  if (digits.length < 1 || digits.length > 18) return -1;
  let value: i64 = 0;
  for (let i = 0; i < digits.length; i++) {
    const digit = digits.charCodeAt(i) - 48;
    if (digit < 0 || digit > 9) return -1;
    value = value * 10 + digit;
  }
  return value;
}

function balance(address: string): i64 {
  const found = dbRead(region(address));
  return found == 0 ? 0 : whole(text(found));
}

function setBalance(address: string, amount: i64): void {
  if (amount == 0) dbRemove(region(address));
  else dbWrite(region(address), region(amount.toString()));
}

function refusal(reason: string): usize {
  return region('{"error":"' + reason + '"}');
}

function answer(json: string): usize {
  let base64 = "";
  for (let i = 0; i < json.length; i += 3) {
    const left = json.length - i;
    let bits = 0;
    for (let j = 0; j < 3; j++) bits = (bits << 8) | (j < left ? json.charCodeAt(i + j) : 0);
    for (let j = 0; j < 4; j++) base64 += j <= left ? DIGITS.charAt((bits >> (18 - 6 * j)) & 63) : "=";
  }
  return region('{"ok":"' + base64 + '"}');
}

export function instantiate(env: usize, info: usize, message: usize): usize {
  const supply = whole(field(text(message), "supply"));
  if (supply < 1) return refusal("the supply must be a whole number from 1");
  setBalance(field(text(info), "sender"), supply);
  return region(DONE);
}

export function execute(env: usize, info: usize, message: usize): usize {
  const json = text(message);
  const from = field(text(info), "sender");
  const to = field(json, "to");
  const amount = whole(field(json, "amount"));
  if (amount < 1) return refusal("the amount must be a whole number from 1");
  if (addrValidate(region(to)) != 0) return refusal("the receiver is no address");
  // It credits first: a refusal undoes all that the call has written.
  setBalance(to, balance(to) + amount);
  const left = balance(from) - amount;
  if (left < (from == to ? amount : 0)) return refusal("the balance is too low");
  setBalance(from, left);
  return region(DONE);
}

export function query(env: usize, message: usize): usize {
  const json = text(message);
  if (!json.includes('"total"')) {
    return answer('{"balance":' + balance(field(json, "address")).toString() + "}");
  }
  let total: i64 = 0;
  const all = dbScan(0, 0, 1);
  for (let value = dbNextValue(all); value != 0; value = dbNextValue(all)) total += whole(text(value));
  return answer('{"total":' + total.toString() + "}");
}
