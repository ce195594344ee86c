
(() => {
  const series = report.series;
  const style = name => getComputedStyle(document.documentElement).getPropertyValue(name).trim();
  const palette = ['#3b7dd8', '#d9822b', '#2f9e6e', '#b5519c', '#8a6d3b', '#d64545', '#5c6bc0', '#00a0a8', '#9aa82a', '#8d8d95'];
  const days = ['Mon', 'Tue', 'Wed', 'Thu', 'Fri', 'Sat', 'Sun'];
  const minutes = text => days.indexOf(text.slice(0, 3)) * 1440 + +text.slice(4, 6) * 60 + +text.slice(7, 9);
  const [begins, ends] = report.story.map(minutes);
  const two = n => String(n).padStart(2, '0');
  // After the simulated period, while the run waits for pending deliveries, times are shown as "+N s".
  const story = seconds => {
    if (seconds > report.lasts) return '+' + Math.round(seconds - report.lasts) + ' s';
    const m = Math.round(begins + (ends - begins) * seconds / report.lasts);
    return days[Math.floor(m / 1440) % 7] + ' ' + two(Math.floor(m / 60) % 24) + ':' + two(m % 60);
  };
  const number = n => n == null ? '–' : n >= 100 ? Math.round(n).toLocaleString('en') : +n.toPrecision(3) + '';
  const ms = n => n == null ? '–' : n >= 1000 ? +(n / 1000).toPrecision(3) + ' s' : +n.toPrecision(3) + ' ms';
  const percent = n => n == null ? '–' : Math.floor(1e5 * n + 1e-6) / 1e3 + ' %'; // rounds down, so that only a perfect result shows as 100 %
  const known = values => values.map(v => v < 0 ? null : v);

  const element = (parent, tag, text, kind) => {
    const e = document.createElement(tag);
    if (text != null) e.textContent = text;
    if (kind) e.className = kind;
    return parent.appendChild(e);
  };

  const tiles = document.getElementById('tiles');
  const tile = (value, label, kind) => {
    const t = element(tiles, 'div', null, 'tile');
    element(t, 'b', value, kind);
    element(t, 'span', label);
  };
  const d = report.deliveries, c = report.publishes;
  tile(percent(d.due ? d.success : null), 'of ' + d.due.toLocaleString('en') + ' deliveries', d.success >= .995 ? 'good' : 'bad');
  tile(d.due ? percent(d.inTime / d.due) : '–', 'within 5 s of the scheduled time', d.due && d.inTime >= .99 * d.due ? 'good' : 'bad');
  tile(c.lost, 'lost', c.lost ? 'bad' : 'good');
  if (c.pending) tile(c.pending, 'still pending; increase settle');
  if (report.verdicts?.some(v => v.what === 'reordered')) { // planners' edits are not checked for these
    tile(c.reordered, 'reordered', c.reordered ? 'bad' : 'good');
    tile(c.wrong, 'other violations', c.wrong ? 'bad' : 'good');
    tile(c.duplicates, 'duplicates near a fault');
  }
  tile(d.dead.toLocaleString('en'), 'dead letters');
  tile(c.accepted.toLocaleString('en'), 'of ' + report.planned.toLocaleString('en') + ' events accepted');
  tile(ms(report.accept.count ? report.accept.p99 : null), 'to publish, p99');
  tile(ms(report.live.count ? report.live.p99 : null), 'to clients, p99');
  tile(report.clients.seen.toLocaleString('en'), 'events at ' + report.clients.connections.toLocaleString('en') + ' clients');
  if (report.clickHouse) {
    tile(percent(report.clickHouse.success), (report.clickHouse.agrees ? 'agrees' : 'differs') + ': ClickHouse success rate of finished deliveries', report.clickHouse.agrees ? 'good' : 'bad');
  }
  for (const death of report.deaths || []) {
    tile(death.back < 0 ? 'never' : ms(1000 * death.back), death.clients.toLocaleString('en') + ' clients reconnected after: ' + death.about, death.back < 0 ? 'bad' : '');
  }

  const mean = values => { const told = values.filter(v => v >= 0); return told.length ? told.reduce((a, b) => a + b) / told.length : null; };
  const busy = mean(series.machine);
  if (busy != null) {
    const ours = mean(series.cpu) + Object.values(series.nodes).reduce((sum, n) => sum + (mean(n.cpu) || 0), 0);
    tile(+busy.toFixed(2) + ' of ' + report.processors, 'processors busy on average, ' + +ours.toFixed(2) + ' of them by nodes and load');
  }

  const rows = (id, list) => {
    const body = document.getElementById(id);
    for (const cells of list) {
      const row = element(body, 'tr');
      cells.forEach(cell => element(row, 'td', cell));
    }
  };
  const vendors = Object.keys(report.vendors).sort();
  rows('quantiles', [['the publish response', report.accept], ['a client', report.live], ...vendors.map(v => [v, report.vendors[v]])]
    .map(([name, q]) => [name, q.count.toLocaleString('en'), ms(q.p50), ms(q.p90), ms(q.p99), ms(q.p999), ms(q.max)]));
  const count = n => n.toLocaleString('en');
  rows('types', Object.entries(report.types || {}).map(([type, t]) => [
    type, count(t.published), count(t.accepted), ms(t.accepted ? t.accept.p99 : null), count(t.due),
    ...[t.delivered, t.inTime].map(n => percent(t.due ? n / t.due : null)), ...[t.delivery.p50, t.delivery.p99].map(v => ms(t.delivered ? v : null)),
  ]));
  const steps = report.capacity?.steps || [];
  rows('steps', steps.map(s => [s.rate, count(s.delivery.count), percent(s.inTime), ms(s.delivery.p50), ms(s.delivery.p99), s.limit ? 'missed, because ' + s.limit : 'held']));
  rows('faults', (report.faults || []).map(f => [f.what, story(f.from), story(f.to), number(f.from) + ' to ' + number(f.to)]));

  const shades = {
    hooks: {
      drawClear: u => {
        u.ctx.save();
        u.ctx.fillStyle = style('--shade');
        for (const f of report.faults || []) {
          const from = Math.max(u.valToPos(f.from, 'x', true), u.bbox.left);
          const to = Math.min(u.valToPos(f.to, 'x', true), u.bbox.left + u.bbox.width);
          if (to > from) u.ctx.fillRect(from, u.bbox.top, to - from, u.bbox.height);
        }
        u.ctx.restore();
      },
    },
  };
  const marks = at => ({
    hooks: {
      draw: u => {
        const y = u.valToPos(at, 'y', true);
        u.ctx.save();
        u.ctx.strokeStyle = style('--mark');
        u.ctx.setLineDash([6, 4]);
        u.ctx.beginPath();
        u.ctx.moveTo(u.bbox.left, y);
        u.ctx.lineTo(u.bbox.left + u.bbox.width, y);
        u.ctx.stroke();
        u.ctx.restore();
      },
    },
  });

  const charts = document.getElementById('charts'), small = document.getElementById('vendors');
  let drawn = [];
  const decades = (low, high) => [10 ** Math.floor(Math.log10(low || 1)), 10 ** Math.ceil(Math.log10(Math.max(10, high || 10)))];
  // lines: [label, values, {stepped, dash, scale, width}]
  const chart = (title, lines, options) => plot(newCard(charts, title), lines, options);
  const newCard = (parent, title) => {
    const card = element(parent, 'div', null, 'chart');
    element(card, 'h3', title);
    return card;
  };
  const plot = (card, lines, { format = number, log = false, range, plugins = [], right, height = 240, rates } = {}) => {
    const formatX = rates ? v => number(v) + '/s' : story;
    const box = element(card, 'div');
    const axis = { stroke: style('--quiet'), grid: { stroke: style('--line'), width: 1 }, ticks: { show: false }, font: '11px system-ui' };
    const scales = { x: { time: false }, y: { distr: log ? 3 : 1, range: range || ((u, low, high) => log ? decades(low, high) : [0, Math.max(1, (high || 0) * 1.08)]) } };
    const axes = [
      { ...axis, size: 28, space: 74, values: (u, at) => at.map(formatX) },
      { ...axis, size: 58, space: 26, values: (u, at) => at.map(v => v == null ? '' : format(v)) },
    ];
    if (rates) scales.x.range = () => [0, 1.05 * rates.at(-1)];
    if (right) {
      scales.right = { range: (u, low, high) => [0, Math.max(1, (high || 0) * 1.08)] };
      axes.push({ ...axis, scale: 'right', side: 1, size: 58, grid: { show: false }, values: (u, at) => at.map(v => right(v)) });
    }
    const u = new uPlot({
      width: 300, height, scales, axes, plugins: [shades, ...plugins], cursor: { sync: { key: rates ? 'rates' : 'season' }, points: { size: 6 } },
      series: [{ label: 'at', value: (u, v) => v == null ? '–' : formatX(v) }, ...lines.map(([label, , how = {}], i) => ({
        label, stroke: how.colour || palette[i % palette.length], width: how.width || 1.5, dash: how.dash, scale: how.scale || 'y', points: { show: !!rates, size: 7 }, spanGaps: true,
        paths: how.stepped ? uPlot.paths.stepped({ align: 1 }) : undefined,
        value: (u, v) => v == null ? '–' : (how.scale === 'right' ? right : format)(v),
      }))],
    }, [rates || series.seconds, ...lines.map(([, values]) => known(values))], box);
    drawn.push([u, box, height]);
  };
  const drawVendors = () => {
    const all = key => Object.values(series.vendors).flatMap(v => v[key] || []).filter(v => v > 0);
    const lowest = all('p50').reduce((a, b) => Math.min(a, b), 1000), highest = key => all(key).reduce((a, b) => Math.max(a, b), 1);
    const latencies = decades(lowest, Math.max(5000, highest('p99'))), counts = [0, 1.08 * Math.max(highest('waiting'), highest('open'))];
    const none = series.seconds.map(() => -1);
    for (const [name, v] of Object.entries(series.vendors)) {
      const card = newCard(small, name);
      plot(card, [['p50', v.p50 || none], ['p99', v.p99 || none]], { format: ms, log: true, range: () => latencies, plugins: [marks(5000)], height: 150 });
      plot(card, [['pending', v.waiting, { colour: palette[6] }], ['open breakers', v.open, { stepped: true, colour: palette[5] }]], { range: () => counts, height: 110 });
    }
  };
  const drawCapacity = () => {
    const parent = document.getElementById('capacity');
    parent.textContent = '';
    const line = key => [key, steps.map(s => s.delivery.count ? s.delivery[key] : -1)];
    plot(newCard(parent, 'Delivery latency by events per second. The dashed line marks 5 s'), [line('p50'), line('p99')], {
      format: ms, log: true, range: (u, low, high) => decades(Math.min(low, 1000), Math.max(high, 5000)), plugins: [marks(5000)], height: 300, rates: steps.map(s => s.rate),
    });
  };
  const perNode = key => Object.keys(series.nodes).sort().map(n => [n, series.nodes[n][key]]);

  const draw = () => {
    drawn.forEach(([u]) => u.destroy());
    drawn = [];
    charts.textContent = small.textContent = '';
    chart('Events published per second', [['planned', series.planned, { width: 1, dash: [4, 3] }], ['accepted', series.accepted], ['not accepted', series.notTaken, { colour: palette[5] }]]);
    chart('Publish latency, from the scheduled time', [['p50', series.acceptP50], ['p99', series.acceptP99]], { format: ms, log: true });
    const worst = Math.min(...known(series.success).filter(v => v != null), .99);
    chart('Eventually delivered (objective: 99.5 %)', [['by scheduled time', series.success, { width: 2, colour: palette[2] }]],
      { format: percent, range: () => [worst - (1 - worst) / 10, 1 + (1 - worst) / 10], plugins: [marks(.995)] });
    chart('Delivered within 5 s, and calls that vendors accepted', [['delivered within 5 s', series.inTime], ['calls accepted', series.attempts, { width: 1, colour: palette[9] }]],
      { format: percent, range: () => [0, 1.05] });
    chart('Fan-out: events received by clients per second, and active subscriptions', [['events', series.seen], ['subscriptions', series.clients, { scale: 'right', stepped: true }]], { right: number });
    chart('Latency to clients, from the scheduled time', [['p50', series.liveP50], ['p99', series.liveP99]], { format: ms, log: true });
    chart('Vendor calls per second', [['calls', series.calls], ['failed', series.refused, { colour: palette[5] }]]);
    chart('Calls in flight, by node', perNode('inFlight'));
    chart('CPU use, in cores', [...perNode('cpu'), ['load and vendors', series.cpu, { dash: [4, 3], colour: palette[8] }],
      ['the whole machine, of ' + report.processors, series.machine, { dash: [2, 3], colour: palette[9] }]]);
    chart('Resident memory', perNode('memory'), { format: v => number(v) + ' MB' });
    drawVendors();
    if (steps.length) drawCapacity();
    fit();
  };
  // Column widths are known only after all charts have been added.
  const fit = () => drawn.forEach(([u, box, height]) => u.setSize({ width: box.clientWidth, height }));
  draw();
  matchMedia('(prefers-color-scheme: dark)').addEventListener('change', draw);
  let late;
  addEventListener('resize', () => {
    clearTimeout(late);
    late = setTimeout(fit, 80);
  });
})();
