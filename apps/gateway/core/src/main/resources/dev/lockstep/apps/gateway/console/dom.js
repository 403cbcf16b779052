// Builds elements. Strings always become text nodes, because replicas and clients wrote them.

const ICONS = {
  good: 'M5 12.5l4.5 4.5L19 7.5',
  bad: 'M6.5 6.5l11 11M17.5 6.5l-11 11',
  warn: 'M12 5v9M12 18.6v.4',
  busy: 'M19 12a7 7 0 1 1-2.6-5.4M17.5 3v4.2h-4.2',
  leader: 'M4.5 17.5l-1-10 5 4L12 5.5l3.5 6 5-4-1 10z',
  view: 'M5 9h14l-4-4M19 15H5l4 4',
  note: 'M12 11v7M12 6v.4',
};

function fill(node, attributes, children) {
  Object.entries(attributes).forEach(([name, value]) => node.setAttribute(name, value));
  node.append(...children.flat().filter(child => child !== null && child !== false));
  return node;
}

export const byId = id => document.getElementById(id);

export const html = (tag, attributes, ...children) =>
  fill(document.createElement(tag), attributes, children);

export const svg = (tag, attributes, ...children) =>
  fill(document.createElementNS('http://www.w3.org/2000/svg', tag), attributes, children);

export const icon = (name, tone = name, place = {}) =>
  svg('svg', {class: `icon ${tone}`, viewBox: '0 0 24 24', 'aria-hidden': true, ...place},
    svg('path', {d: ICONS[name]}));

const shown = new WeakMap();

/** Rebuilds an element only if its data changed, so that selections and screen readers stay calm. */
export function show(element, data, build) {
  const key = JSON.stringify(data);
  if (shown.get(element) !== key) {
    shown.set(element, key);
    element.replaceChildren(...build(data).flat().filter(Boolean));
  }
}

export const count = value => (value ?? -1) < 0 ? '–' : value.toLocaleString('en');

export const clock = time => new Date(time).toLocaleTimeString('en-GB');

export function bytes(value) {
  const unit = Math.min(4, Math.floor(Math.log2(Math.max(1, value)) / 10));
  return `${+(value / 1024 ** unit).toFixed(1)} ${['B', 'KiB', 'MiB', 'GiB', 'TiB'][unit]}`;
}

/** Calls the console's server. A failure has the server's `status`, unless there was no answer. */
export async function call(path, body) {
  const response = await fetch(path, {
    method: body ? 'POST' : 'GET',
    headers: {Authorization: `Bearer ${location.hash.slice(1)}`, 'Content-Type': 'application/json'},
    body: body && JSON.stringify(body),
    signal: AbortSignal.timeout(path.startsWith('api/') ? 3000 : 30000),
  });
  const answer = await (response.headers.get('Content-Type').includes('json') ? response.json() : response.text());
  if (!response.ok) {
    throw Object.assign(new Error(answer.detail), {status: response.status});
  }
  return answer;
}
