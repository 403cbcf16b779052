// The entries of a ledger, and the field that checks a receipt.

import {byId, call, count, html, icon, show} from './dom.js';

const PERIOD_MILLIS = 2000;
const PAGE = 10;

/** The newest entry to show, or null to follow the ledger's end. */
let from = null;
let size = 0;

// An answer to an earlier question than the last is dropped.
let listings = 0;
let checks = 0;

const time = text => text.replace('T', ' ').replace(/(\.\d+)?Z/, ' UTC');

function content(entry) {
  if (entry.description !== undefined) {
    return entry.description;
  } else if (entry.sha256 === undefined) {
    return html('small', {}, 'Only its caller and the auditors see it.');
  } else if (entry.command === undefined) {
    return [html('small', {}, `SHA-256 of a ${entry.kind === 'append' ? 'document' : 'command'} `), entry.sha256];
  }
  const raw = Uint8Array.from(atob(entry.command), character => character.charCodeAt(0));
  const text = new TextDecoder('utf-8', {ignoreBOM: true}).decode(raw);
  return /[\p{C}\ufffd]/u.test(text)
    ? [html('small', {}, 'bytes '), Array.from(raw, each => each.toString(16).padStart(2, '0')).join(' ')]
    : text;
}

function row(entry) {
  const receipt = html('button', {type: 'button', 'aria-label': `Receipt of entry ${entry.index}`}, 'Receipt');
  receipt.addEventListener('click', () => fetchReceipt(entry.index));
  return html('tr', {id: `entry-${entry.index}`},
    html('th', {scope: 'row', class: 'number'}, count(entry.index)),
    html('td', {}, time(entry.time)),
    html('td', {class: 'code client', title: entry.client}, entry.client),
    html('td', {class: 'code content'}, content(entry)),
    html('td', {}, receipt));
}

async function list() {
  const own = ++listings;
  try {
    const page = await call(`v1/ledger/entries?limit=${PAGE}${from === null ? '' : `&from=${from}`}`);
    if (own === listings) {
      size = page.size;
      byId('ledger-size').textContent = `${count(size)} ${size === 1 ? 'entry' : 'entries'}` +
        (from !== null && from >= size ? `; there is no entry ${count(from)}` : '');
      byId('newer').disabled = from === null;
      byId('older').disabled = (page.entries.at(-1)?.index ?? 0) === 0;
      show(byId('entries'), page.entries, entries => entries.map(row));
    }
  } catch (failure) {
    if (own === listings) {
      byId('ledger-size').textContent = `cannot be read now: ${failure.message}`;
    }
  }
}

function turn(pages) {
  const newest = Math.max(0, Math.min(from ?? size, size - 1) + pages * PAGE);
  from = newest >= size - 1 ? null : newest;
  byId('index').value = '';
  list();
}

function lookUp(event) {
  event.preventDefault();
  from = byId('index').value === '' ? null : byId('index').valueAsNumber;
  list();
}

async function follow(isPaused) {
  if (!isPaused()) {
    await list();
  }
  setTimeout(follow, PERIOD_MILLIS, isPaused);
}

/** Clears the verdict. Returns a function that shows the next one, unless the receipt changes first. */
function clearVerdict() {
  const own = ++checks;
  byId('checked').replaceChildren();
  return (tone, text) =>
    own === checks && byId('checked').replaceChildren(icon(tone), html('span', {}, text));
}

async function check() {
  const say = clearVerdict();
  try {
    const {valid, reason, entry} =
      await call('v1/ledger/verifications', {receipt: byId('receipt').value});
    say(valid ? 'good' : 'bad', valid
      ? `Valid: entry ${entry.index}, ordered at ${time(entry.time)}, with ${entry.sha256 === undefined ? 'blinded hashes' : `SHA-256 ${entry.sha256}`}.`
      : `Not valid: ${reason}.`);
  } catch (failure) {
    say('warn', `Not checked: ${failure.message}`);
  }
}

async function fetchReceipt(index) {
  const say = clearVerdict();
  byId('receipt').value = '';
  try {
    byId('receipt').value = await call(`v1/ledger/entries/${index}/receipt`);
    check();
  } catch (failure) {
    say('warn', `No receipt: ${failure.message}`);
  }
}

export function startLedger(isPaused) {
  byId('ledger').hidden = false;
  byId('check').addEventListener('submit', event => {
    event.preventDefault();
    check();
  });
  byId('receipt').addEventListener('input', clearVerdict);
  byId('pages').addEventListener('submit', lookUp);
  byId('newer').addEventListener('click', () => turn(1));
  byId('older').addEventListener('click', () => turn(-1));
  follow(isPaused);
}
