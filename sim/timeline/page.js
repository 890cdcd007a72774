'use strict';
(() => {
const all = (selector, from) => Array.from((from || document).querySelectorAll(selector));
const one = id => document.getElementById(id);
const scrolls = all('.scroll'), labels = all('text[data-w]'), lanes = all('.lane');
let zoom = 1;

const main = document.querySelector('main'), head = document.querySelector('header');
const end = Number(main.dataset.end), steps = main.dataset.steps.split(' ').map(Number);
const part = t => end > 0 ? t / end : 0;
for (const t of labels) t.dataset.long = t.textContent;
const marks = new Map(lanes.map(lane => [lane, all('[data-mark]', lane).map(it => {
  const [at, last, half, behind, more, ...kind] = it.dataset.mark.split(' ');
  return {it, at: Number(at), last: Number(last), half: Number(half), behind: Number(behind), more: Number(more), kind: kind.join(' '), why: it.getAttribute('aria-label')};
})]));

document.body.classList.add('live');

// A duration in milliseconds as the rest of the page shows it.
function length(t) {
  if (t > 0 && t < 1000) return t + 'ms';
  let text = '';
  for (const [unit, of] of [['d', 86400000], ['h', 3600000], ['m', 60000]]) {
    if (t >= of) text += Math.floor(t / of) + unit;
    t %= of;
  }
  return text + (t > 0 || !text ? Math.floor(t) / 1000 + 's' : '');
}

// All that depends on how wide the chart is.
function fit() {
  const chart = all('.lane > svg').find(s => s.clientWidth > 0);
  const width = chart ? chart.clientWidth : 700;
  document.documentElement.style.setProperty('--head', head.offsetHeight + 'px');
  for (const t of labels) fitLabel(t, width);
  for (const lane of lanes) drawMarks(lane, width);
  drawAxis();
}

// A label is on its bar if there is room, else behind it if nothing follows there. One that has
// no room may have a short form.
function fitLabel(t, width) {
  const bar = t.dataset.w * width, free = t.dataset.f * width, needs = text => text.length * 6.4 + 12;
  const texts = [t.dataset.long, t.dataset.short].filter(text => text);
  const on = texts.find(text => needs(text) <= bar), text = on || texts.find(text => needs(text) + text.length <= free), inside = Boolean(on);
  t.classList.toggle('off', !text);
  t.classList.toggle('on', inside);
  if (text) t.textContent = text;
  // A wait has its label in the middle, where no mark is.
  const middle = inside && t.dataset.m, begin = t.parentNode.querySelector('rect').getAttribute('x');
  t.classList.toggle('mid', Boolean(middle));
  t.setAttribute('dx', middle ? 0 : inside ? 5 : 6);
  t.setAttribute('x', middle || (inside ? begin : t.dataset.e));
  for (const c of Array.from(t.classList)) if (c.startsWith('t-') && !inside) { t.dataset.kind = c; t.classList.remove(c); }
  if (inside && t.dataset.kind) t.classList.add(t.dataset.kind);
}

// Marks are drawn at their moments. Those of a kind that would cover each other are one with a
// number, in parts of the axis that are as short as there is room for; marks.go has the same rule.
function drawMarks(lane, width) {
  const list = marks.get(lane).filter(m => !m.it.hasAttribute('hidden'));
  if (!list.length) return;
  const most = 2 + 16 * (new Set(list.map(m => m.kind)).size - 1);
  let drawn = list;
  // Slots have lines through all lanes where there is twice as much room as they need.
  if (lane === lane.parentNode.querySelector('.lane')) lane.parentNode.classList.toggle('busy', place(merged(list, 0), width / 2) > most);
  [0, ...steps].find(step => place(drawn = merged(list, step), width) <= most);
  const focused = list.find(m => m.it === document.activeElement);
  for (const m of list) m.it.classList.add('under');
  for (const m of drawn) {
    m.it.classList.remove('under');
    m.it.setAttribute('aria-label', m.more ? (m.more + 1) + ' times from ' + length(m.at) + ' to ' + length(m.last) + '; the first: ' + m.why : m.why);
    m.it.querySelector('.num').textContent = m.more ? m.more + 1 : '';
    m.it.querySelector('svg > g').setAttribute('transform', 'translate(' + (m.x - part(m.at) * width).toFixed(1) + ' 0)');
  }
  if (focused && focused.it.classList.contains('under')) drawn.filter(m => m.kind === focused.kind && m.at <= focused.at).pop().it.focus({preventScroll: true});
}

function merged(list, step) {
  const few = [];
  for (const mark of list) {
    const same = step && few.find(m => m.kind === mark.kind && Math.floor(m.at / step) === Math.floor(mark.at / step));
    if (!same) few.push({...mark});
    else Object.assign(same, {more: same.more + 1 + mark.more, last: mark.last});
  }
  return few;
}

// Sets where marks are drawn so that none covers another, and returns how far from its moment one is at most.
function place(list, width) {
  let free = -width, shift = 0, edge = width + 34;
  for (const m of list) {
    const at = part(m.at) * width + m.behind;
    m.x = Math.max(at, free + m.half);
    m.breadth = m.half + (m.more ? 4 + 7 * String(m.more + 1).length : 0);
    shift = Math.max(shift, m.x - at);
    free = m.x + m.breadth;
  }
  for (const m of list.slice().reverse()) {
    m.x = Math.min(m.x, edge - m.breadth);
    edge = m.x - m.half;
  }
  return shift;
}

// The times of the axis are as close to each other as there is room for. They are drawn for
// what is seen, and as much on both sides of it.
function drawAxis() {
  const s = scrolls[0], chart = s && s.querySelector('.axis > svg'), width = chart ? chart.clientWidth : 0;
  if (!width || !(end > 0)) return;
  const needs = text => text.length * 8.5 + 10;
  const widest = step => {
    const last = Math.ceil(end / step) - 1;
    return Math.max(...Array.from({length: Math.min(12, last + 1)}, (_, i) => needs(length((last - i) * step))));
  };
  let step = steps.find(step => part(step) * width >= 56 && part(step) * width >= widest(step));
  for (step = step || steps[steps.length - 1]; part(step) * width < widest(step) && step < end; step *= 2);
  const lines = document.createDocumentFragment(), texts = document.createDocumentFragment();
  const from = (s.scrollLeft - s.clientWidth) / width * end, to = Math.min(end, (s.scrollLeft + 2 * s.clientWidth) / width * end);
  for (let t = Math.max(0, Math.ceil(from / step)) * step; t <= to; t += step) {
    const x = part(t) * 100 + '%', room = (1 - part(t)) * width + 34;
    lines.append(make('line', {class: 'grid', x1: x, x2: x, y1: 0, y2: '100%'}));
    if (needs(length(t)) <= room) texts.append(make('text', {class: 'dim', x, dx: 3, y: 15}, length(t)));
  }
  for (const other of scrolls) {
    other.querySelector('.back .ticks').replaceChildren(lines.cloneNode(true));
    other.querySelector('.axis .ticks').replaceChildren(texts.cloneNode(true));
  }
}

function make(name, attributes, text) {
  const element = document.createElementNS(document.querySelector('svg').namespaceURI, name);
  for (const [key, value] of Object.entries(attributes)) element.setAttribute(key, value);
  if (text) element.textContent = text;
  return element;
}

// What has the focus stays where it is, or comes into view; without a focus the moment
// under the pointer, or at the middle, stays.
function zoomTo(z, pointer) {
  let it = pointer === undefined && document.activeElement.closest('.it');
  const s = it ? it.closest('.scroll') : scrolls[0];
  if (!s) return;
  const chart = s.querySelector('.axis > svg'), box = s.getBoundingClientRect();
  const left = box.left + (s.querySelector('.axis > .name').clientWidth), right = box.right - s.querySelector('.axis > .note').clientWidth;
  const ofChart = part => { const c = chart.getBoundingClientRect(); return c.left + part * c.width; };
  const middleOf = thing => { const b = thing.getBoundingClientRect(); return b.left + b.width / 2; };
  let stays = pointer === undefined ? (left + right) / 2 : pointer;
  const part = (stays - ofChart(0)) / Math.max(1, ofChart(1) - ofChart(0));
  if (it) stays = Math.min(right - 20, Math.max(left + 20, middleOf(it)));
  zoom = Math.min(512, Math.max(1, z));
  document.documentElement.style.setProperty('--zoom', String(zoom));
  fit();
  if (it) it = document.activeElement.closest('.it');
  pan(s.scrollLeft + (it ? middleOf(it) : ofChart(part)) - stays);
}

function pan(left) { for (const s of scrolls) if (Math.abs(s.scrollLeft - left) > 1) s.scrollLeft = left; }

one('in').addEventListener('click', () => zoomTo(zoom * 2));
one('out').addEventListener('click', () => zoomTo(zoom / 2));
one('all').addEventListener('click', () => zoomTo(1));
for (const s of scrolls) {
  s.addEventListener('scroll', () => { pan(s.scrollLeft); if (s === scrolls[0]) drawAxis(); }, {passive: true});
  s.addEventListener('wheel', e => {
    if (!e.ctrlKey) return;
    e.preventDefault();
    zoomTo(zoom * (e.deltaY < 0 ? 1.25 : 0.8), e.clientX);
  }, {passive: false});
  let grabbed = null;
  s.addEventListener('pointerdown', e => { if (e.button === 0 && e.pointerType === 'mouse') grabbed = e.clientX + s.scrollLeft; });
  window.addEventListener('pointermove', e => { if (grabbed !== null) pan(grabbed - e.clientX); });
  window.addEventListener('pointerup', () => { grabbed = null; });
}

// Why: of what has the focus or is pointed at.
function tell(e) {
  const it = e.target.closest && e.target.closest('.it');
  if (it) one('why').textContent = it.getAttribute('aria-label');
}
document.addEventListener('focusin', tell);
document.addEventListener('pointerover', tell);

// The arrow keys go from one thing to the next, and from lane to lane.
document.addEventListener('keydown', e => {
  if (e.target.matches('input') || e.ctrlKey || e.altKey || e.metaKey) return;
  if (e.key === '+' || e.key === '=') return zoomTo(zoom * 2);
  if (e.key === '-') return zoomTo(zoom / 2);
  if (e.key === '0') return zoomTo(1);
  const it = e.target.closest('.it');
  if (!it) return;
  const step = {ArrowRight: 1, ArrowLeft: -1}[e.key], jump = {ArrowDown: 1, ArrowUp: -1}[e.key];
  if (!step && !jump) return;
  e.preventDefault();
  const lane = it.closest('.lane');
  if (step) {
    const things = all('.it:not([hidden], .under)', lane), next = things[things.indexOf(it) + step];
    if (next) next.focus();
    return;
  }
  const shown = lanes.filter(l => !l.hidden);
  for (let i = shown.indexOf(lane) + jump; i >= 0 && i < shown.length; i += jump) {
    const first = shown[i].querySelector('.it:not([hidden], .under)');
    if (first) return first.focus();
  }
});

// The search hides the lanes without such a pod, and what other pods did in its lane; it
// lists pods that are only counted.
one('search').addEventListener('input', e => {
  const wanted = e.target.value.trim();
  let found = 0;
  for (const lane of lanes) {
    const has = !wanted || lane.dataset.pods.includes(wanted);
    lane.hidden = !has;
    const things = all('.it[data-pod]', lane), named = things.some(it => it.dataset.pod.includes(wanted));
    for (const it of things) it.toggleAttribute('hidden', named && !it.dataset.pod.includes(wanted));
    if (wanted && has) found++;
  }
  let text = wanted ? found + (found === 1 ? ' lane' : ' lanes') : '';
  for (const data of all('script.pods')) {
    const list = data.parentNode.querySelector('ul.found');
    list.textContent = '';
    if (!wanted) continue;
    const pods = JSON.parse(data.textContent).filter(p => p[0].includes(wanted));
    text += ', ' + pods.length + (pods.length === 1 ? ' pod' : ' pods');
    for (const p of pods.slice(0, 50)) {
      const item = document.createElement('li');
      item.textContent = p[0] + ': from ' + p[1] + ' to ' + p[2] + (p[4] ? ' on ' + p[4] : '') + (p[3] ? ', ' + p[3] : '');
      list.append(item);
    }
  }
  one('found').textContent = text;
  fit();
});

window.addEventListener('resize', fit);
fit();
})();
