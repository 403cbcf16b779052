// The verdict, the picture of the group, and the table of replicas.

import {byId, count, html, icon, show, svg} from './dom.js';

// Label, icon and tone. Label and icon differ wherever the colour does.
const STATES = {
  HEALTHY: ['Healthy', 'good', 'good'],
  CONNECTING: ['Connecting', 'busy', 'busy'],
  OUT_OF_REACH: ['Seen only by others', 'warn', 'warn'],
  UNASKED: ['Not asked', 'note', 'note'],
  UNREADY: ['Not ready', 'warn', 'warn'],
  CHANGING_LEADER: ['Changing leader', 'view', 'busy'],
  BEHIND: ['Behind', 'busy', 'warn'],
  RECOVERING: ['Recovering', 'busy', 'busy'],
  TRANSFERRING: ['Fetching state', 'busy', 'busy'],
  ISOLATED: ['No quorum in reach', 'warn', 'warn'],
  WRONG_CLOCK: ['Wrong clock', 'warn', 'warn'],
  DEGRADED: ['Degraded', 'warn', 'warn'],
  UNCONFIRMED: ['Unconfirmed', 'warn', 'warn'],
  NOT_EXECUTING: ['Not executing', 'warn', 'warn'],
  DISK_STALLED: ['Disk stalled', 'warn', 'bad'],
  STUCK: ['Stuck', 'warn', 'bad'],
  DIVERGED: ['Diverged', 'warn', 'bad'],
  FAULTY: ['Byzantine', 'warn', 'bad'],
  STOPPED: ['Stopped', 'bad', 'bad'],
  SILENT: ['No answer', 'bad', 'bad'],
};

// Icon, tone, title, and what that means.
const VERDICTS = {
  HEALTHY: ['good', 'good', 'Healthy', ''],
  PARTLY_KNOWN: ['note', 'note', 'Healthy as far as asked', 'This folder has no client to ask the others.'],
  DEGRADED: ['warn', 'warn', 'Serving, but degraded', ''],
  LEADER_DOWN: ['warn', 'warn', 'The leader is down', 'The others replace it at the next write.'],
  CHANGING_LEADER: ['view', 'busy', 'Changing leader', 'Calls wait for a moment.'],
  REFUSING: ['warn', 'bad', 'Writes are refused', 'Small ones and deletions may still pass.'],
  STUCK: ['bad', 'bad', 'Service stuck', 'A command does not end, so no call is answered.'],
  DIVERGED: ['bad', 'bad', 'Replicas differ', 'Calls are ordered, but those whose results differ get no answer.'],
  NO_QUORUM: ['bad', 'bad', 'No quorum', 'The replicas that answer have too few members to order anything.'],
  UNKNOWN: ['note', 'note', 'Unknown', 'The answers so far do not tell whether the group has a quorum.'],
};

function room({spare, fullSpare}) {
  if (spare > 0) {
    return `${spare} more ${spare === 1 ? 'member' : 'members'} may stop.`;
  }
  return spare !== 0 ? '' : fullSpare > 0 ? 'No other member may stop.' : 'It is too small to lose a member.';
}

function showSummary(summary) {
  byId('verdict').className = `card ${summary[1]}`;
  show(byId('summary'), summary, ([name, tone, title, sentence]) =>
    [icon(name, tone), html('div', {}, html('h2', {}, title), html('p', {}, sentence))]);
}

/** Takes the verdict and its figures back. */
export function showUnknown(title, sentence) {
  document.title = `${title} · Lockstep`;
  showSummary(['note', 'note', title, sentence]);
  show(byId('figures'), [], () => []);
}

function showVerdict(group) {
  const [name, tone, title, sentence] = VERDICTS[group.verdict];
  document.title = `${title} · ${group.name} · Lockstep`;
  showSummary([name, tone, title, `${sentence} ${room(group)}`.trim()]);
  const figure = (id, label, value, rest) => html('div', {},
    html('dt', {}, label), html('dd', {id}, value, rest ? html('small', {}, rest) : null));
  const figures = [group.spare === undefined ? '–' : Math.max(0, group.spare), group.fullSpare,
    group.healthy, group.replicas.length, group.leader ?? '–'];
  show(byId('figures'), figures, ([spare, full, healthy, all, leader]) => [
    figure('spare', 'Members to spare', spare, ` of ${full}`),
    figure('healthy', 'Known to be healthy', healthy, ` of ${all}`),
    figure('leader', 'Leader', leader),
  ]);
}

function node(replica) {
  const [label, name, tone] = STATES[replica.state];
  const side = replica.y < -1 ? -1 : 1;
  const top = side < 0 ? -62 : 52;
  const site = replica.site.length > 20 ? `${replica.site.slice(0, 19)}…` : replica.site;
  const details = [site, replica.note].filter(Boolean).join(' · ');
  const kind = `node ${tone} ${replica.state.toLowerCase()} ${replica.member ? '' : 'learner'}`;
  return svg('g', {class: kind, transform: `translate(${replica.x} ${replica.y})`},
    replica.leads && svg('circle', {class: 'halo', r: 36}),
    svg('circle', {class: 'body', r: 29}),
    svg('text', {class: 'id', y: 8}, replica.id),
    svg('circle', {class: 'badge', cx: 23, cy: 21, r: 11}),
    icon(name, 'on-badge', {x: 15, y: 13, width: 16, height: 16}),
    replica.leads && svg('circle', {class: 'crown', cx: -25, cy: -23, r: 11}),
    replica.leads && icon('leader', 'on-badge', {x: -33, y: -31, width: 16, height: 16}),
    svg('text', {class: 'state', y: top + 2}, replica.leads && tone === 'good' ? 'Leader' : label),
    svg('text', {class: 'site', y: top + 17}, details));
}

function link(a, b) {
  // Both ends must confirm a connection, as far as they answer.
  const claims = [a.connected?.includes(b.id), b.connected?.includes(a.id)];
  const isDown = claims.includes(false);
  const kind = isDown ? 'broken' : a.leads || b.leads ? 'leading' : '';
  const isKnown = isDown || claims.includes(true);
  return isKnown && svg('line', {class: `link ${kind}`, x1: a.x, y1: a.y, x2: b.x, y2: b.y});
}

function showRing(group) {
  const size = group.replicas.length;
  const radius = size === 1 ? 0 : Math.max(128, size * 25);
  const isWeighted = group.replicas.some(replica => replica.member && replica.weight > 1);
  const nodes = group.replicas.map((replica, index) => {
    const angle = 2 * Math.PI * (index - (size % 2 ? 0 : 0.5)) / size;
    return {
      id: replica.id, state: replica.state, site: replica.site, member: replica.member,
      note: !replica.member ? 'learner' : isWeighted ? `weight ${replica.weight}` : '',
      leads: replica.id === group.leader,
      connected: replica.says?.connected,
      x: Math.round(radius * Math.sin(angle)),
      y: Math.round(-radius * Math.cos(angle)),
    };
  });
  const width = Math.max(80, ...nodes.map(each => Math.abs(each.x))) + 72;
  const top = Math.min(-60, ...nodes.map(each => each.y)) - 82;
  const bottom = Math.max(60, ...nodes.map(each => each.y)) + 82;
  byId('ring').setAttribute('viewBox', `${-width} ${top} ${2 * width} ${bottom - top}`);
  show(byId('ring'), nodes, () => [
    nodes.flatMap((a, index) => nodes.slice(index + 1).map(b => link(a, b))),
    nodes.map(node),
  ]);
}

function row(replica, leader) {
  const [label, name, tone] = STATES[replica.state];
  const says = replica.says ?? {};
  const role = !replica.member ? 'Learner' : replica.id === leader ? 'Leader' : 'Member';
  const number = value => html('td', {class: 'number'}, count(value));
  return html('tr', {id: `replica-${replica.id}`},
    html('th', {scope: 'row'}, replica.id),
    html('td', {}, html('span', {class: `pill ${tone}`}, icon(name, tone), label),
      !!says.disagrees && html('span', {class: 'pill warn'}, icon('warn'), 'Disagrees')),
    html('td', {}, role),
    html('td', {}, replica.site),
    [replica.member ? replica.weight : null, says.view, says.leader, says.decided, says.lag,
      says.clients].map(number),
    html('td', {}, says.version ?? '–'));
}

export function showGroup(group) {
  const mode = `${group.byzantine ? 'Byzantine' : 'crash'} faults, f = ${group.faults}`;
  byId('facts').textContent = `Cluster ${group.name} · view ${group.view} · ${mode}`;
  showVerdict(group);
  showRing(group);
  show(byId('replicas'), group, () => group.replicas.map(replica => row(replica, group.leader)));
}
