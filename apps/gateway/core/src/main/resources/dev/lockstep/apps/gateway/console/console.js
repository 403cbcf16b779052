// Polls the console's server, and shows what it says.

import {byId, call, clock, html, icon, show} from './dom.js';
import {showGroup, showUnknown} from './group.js';
import {startLedger} from './ledger.js';
import {showPlots} from './plots.js';

const PERIOD_MILLIS = 400;
const STALE_MILLIS = 5000;
const KEPT_MILLIS = 300000;
const prefersDark = matchMedia('(prefers-color-scheme: dark)');

let samples = [];
let replicas = [];
let panels;

/** When the console learned what the page shows. */
let shownAt;

const isPressed = id => byId(id).getAttribute('aria-pressed') === 'true';
const isPaused = () => isPressed('pause');

function setTheme(isDark) {
  document.documentElement.dataset.theme = isDark ? 'dark' : 'light';
  byId('theme').setAttribute('aria-pressed', isDark);
  showPlots(samples, replicas);
}

/** Replaces the verdict and fades the rest, so that nobody relies on it. */
function showStale(title, reason) {
  document.body.classList.add('stale');
  showUnknown(title, reason + (shownAt ? ` The last contact was at ${clock(shownAt)}.` : ''));
}

function showWarnings(warnings) {
  const remedy = text => text.split('`').map((part, i) => i % 2 ? html('code', {}, part) : part);
  show(byId('warnings'), warnings, () => warnings.length === 0
    ? [html('li', {}, icon('good'), html('p', {class: 'quiet'}, 'Nothing needs attention.'))]
    : warnings.map(warning => html('li', {}, icon(warning.serious ? 'bad' : 'warn'),
      html('p', {}, html('b', {}, warning.text), html('span', {}, remedy(warning.remedy))))));
}

function showEvents(events) {
  show(byId('events'), events, () => events.map(event => html('li', {class: event.kind},
    icon(event.kind), html('p', {}, event.text), html('time', {}, clock(event.time)))));
}

async function refresh() {
  if (!panels) {
    panels = await call('api/panels');
    if (panels.ledger) {
      startLedger(isPaused);
    }
  }
  const state = await call(`api/state?after=${samples.at(-1)?.time ?? 0}`);
  if (state.ageMillis > STALE_MILLIS) {
    throw new Error('the console has stopped watching');
  }
  shownAt = Date.now() - state.ageMillis;
  document.body.classList.remove('stale');
  samples = samples.concat(state.samples);
  samples = samples.filter(sample => sample.time > samples.at(-1).time - KEPT_MILLIS);
  replicas = state.group.replicas;
  showGroup(state.group);
  showWarnings(state.warnings);
  showEvents(state.events);
  showPlots(samples, replicas);
}

async function poll() {
  try {
    if (isPaused()) {
      showStale('Paused', 'This is not the present state of the group.');
    } else {
      await refresh();
    }
  } catch (failure) {
    showStale('Unknown', failure.status === 401
      ? 'Open the whole address that the console printed, with the part after the #.'
      : 'The console does not answer.');
  }
  setTimeout(poll, PERIOD_MILLIS);
}

byId('pause').addEventListener('click', () => byId('pause').setAttribute('aria-pressed', !isPaused()));
byId('theme').addEventListener('click', () => setTheme(!isPressed('theme')));
prefersDark.addEventListener('change', () => setTheme(prefersDark.matches));
// Another secret belongs to another console, which may watch another group.
addEventListener('hashchange', () => location.reload());
addEventListener('resize', () => showPlots(samples, replicas));
setTheme(prefersDark.matches);
poll();
