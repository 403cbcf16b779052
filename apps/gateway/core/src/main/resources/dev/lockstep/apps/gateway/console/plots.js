// The three plots, with uPlot.

import {byId, bytes, clock, count, html, show} from './dom.js';

const HEIGHT = 112;
const LEAST_SECONDS = 30;
const DASHES = [[], [7, 3], [2, 3], [9, 3, 2, 3]];
const plots = new Map();

const colour = name => getComputedStyle(document.documentElement).getPropertyValue(`--${name}`);
const short = new Intl.NumberFormat('en', {notation: 'compact'}).format;

function create(figure, lines, {format, least, steps}) {
  const axis = {stroke: colour('muted'), font: `11px ${colour('font')}`, ticks: {show: false}};
  return new uPlot({
    width: figure.clientWidth,
    height: HEIGHT,
    padding: [8, 6, 0, 0],
    legend: {show: false},
    cursor: {show: false},
    scales: {
      x: {range: (plot, min, max) => [Math.min(min, max - LEAST_SECONDS), max]},
      y: {range: (plot, min, max) => [0, Math.max(least, max * 1.1)]},
    },
    axes: [
      {...axis, size: 22, space: 70, grid: {show: false},
        values: (plot, ticks) => ticks.map(tick => clock(tick * 1000))},
      {...axis, size: 58, space: 26, incrs: steps, grid: {stroke: colour('line'), width: 1},
        values: (plot, ticks) => ticks.map(tick => format(tick))},
    ],
    series: [{}, ...lines.map(line => ({
      stroke: colour(line.colour),
      fill: line.filled ? `${colour(line.colour)}22` : undefined,
      dash: line.dash?.map(length => length * devicePixelRatio),
      width: 1.75,
      points: {show: false},
    }))],
  }, [], figure);
}

function draw(id, samples, lines, scale) {
  const figure = byId(id);
  const key = JSON.stringify([lines, figure.clientWidth, colour('line')]);
  if (plots.get(id)?.key !== key) {
    plots.get(id)?.plot.destroy();
    plots.set(id, {key, plot: create(figure, lines, scale)});
  }
  plots.get(id).plot.setData([
    samples.map(sample => sample.time / 1000),
    ...lines.map(line => samples.map(sample => line.value(sample) ?? null)),
  ]);
}

function caption(id, data, build) {
  show(byId(id).querySelector('figcaption span'), data, build);
}

export function showPlots(samples, replicas) {
  const last = samples.at(-1);
  if (!last) {
    return;
  }
  draw('throughput', samples,
    [{colour: 'accent', filled: true, value: sample => sample.commandsPerSecond}],
    {format: short, least: 10});
  caption('throughput', count(last.commandsPerSecond), rate => [html('b', {}, rate), ' commands/s']);

  draw('lag', samples, replicas.map(({id}, index) => ({
    id, colour: `series-${index % 6}`, dash: DASHES[index % 4], value: sample => sample.lag[id],
  })), {format: short, least: 10});
  const worst = Math.max(-1, ...Object.values(last.lag));
  caption('lag', [worst, replicas.map(replica => replica.id)], ([most, ids]) => [
    ids.map((id, index) => html('i', {class: `key series-${index % 6} dash-${index % 4}`}, id)),
    html('b', {}, count(most)), most === 1 ? ' instance' : ' instances',
  ]);

  const size = {colour: 'series-1', filled: true, value: sample => sample.stateBytes};
  const quota = {colour: 'bad', dash: DASHES[1], value: sample => sample.quotaBytes || null};
  draw('size', samples, [size, quota],
    {format: bytes, least: 1024, steps: Array.from({length: 50}, (unused, power) => 2 ** power)});
  caption('size', [last.stateBytes, last.quotaBytes], ([used, most]) => used === undefined
    ? ['not reported']
    : [html('b', {}, bytes(used)), most ? ` of a quota of ${bytes(most)}` : ', no quota']);
}
