// The latest entries of a ledger, and the field that checks a receipt.

import {byId, call, count, html, icon, show} from './dom.js';

const PERIOD_MILLIS = 2000;

const time = text => text.replace('T', ' ').replace(/(\.\d+)?Z/, ' UTC');

function content(entry) {
  if (entry.command === undefined) {
    return [html('small', {}, entry.kind === 'append' ? 'document ' : 'command '), entry.sha256];
  }
  const raw = Uint8Array.from(atob(entry.command), character => character.charCodeAt(0));
  return new TextDecoder().decode(raw).replace(/[\p{C}\ufffd]+/gu, '·');
}

async function refresh(isPaused) {
  try {
    if (!isPaused()) {
      const {size, entries} = await call('v1/ledger/entries?limit=6');
      byId('ledger-size').textContent = `${count(size)} ${size === 1 ? 'entry' : 'entries'}`;
      show(byId('entries'), entries, () => entries.map(entry => html('tr', {},
        html('th', {scope: 'row', class: 'number'}, count(entry.index)),
        html('td', {}, time(entry.time)),
        html('td', {class: 'code client'}, entry.client),
        html('td', {class: 'code content'}, content(entry)))));
    }
  } catch (failure) {
    byId('ledger-size').textContent = `cannot be read now: ${failure.message}`;
  }
  setTimeout(refresh, PERIOD_MILLIS, isPaused);
}

async function check(event) {
  event.preventDefault();
  const say = (tone, text) => byId('checked').replaceChildren(icon(tone), html('span', {}, text));
  try {
    const {valid, reason, entry} =
      await call('v1/ledger/verifications', {receipt: byId('receipt').value});
    say(valid ? 'good' : 'bad', valid
      ? `Valid: entry ${entry.index}, ordered at ${time(entry.time)}, with SHA-256 ${entry.sha256}.`
      : `Not valid: ${reason}.`);
  } catch (failure) {
    say('warn', `Not checked: ${failure.message}`);
  }
}

export function startLedger(isPaused) {
  byId('ledger').hidden = false;
  byId('check').addEventListener('submit', check);
  refresh(isPaused);
}
