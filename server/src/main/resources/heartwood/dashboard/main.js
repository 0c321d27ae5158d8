// The dashboard. It listens to every node (cluster.js), combines their reports
// (picture.js), and has each part of the page draw its share of it. Its screens (overview,
// activity, disk and Raft) are one document, so that all outlive the node that served it.

import { Activity } from './activity/screen.js';
import { CACHE_CHARTS, CHARTS, Charts, MORE_CHARTS } from './charts.js';
import { Cluster } from './cluster.js';
import { CommandBar } from './commandbar.js';
import { Disk, showsDisk } from './disk/screen.js';
import { Events } from './events.js';
import { Faults } from './faults.js';
import { FlushNotice } from './flushes.js';
import { Interval } from './interval.js';
import { Lanes } from './lanes.js';
import { Login } from './login.js';
import { Messages, TRAVEL_MILLIS } from './messages.js';
import { AUTHORIZATION } from './nodes.js';
import { Overview } from './overview.js';
import { pictureOf } from './picture.js';
import { Ring } from './ring.js';
import { State } from './state.js';
import { say, set } from './svg.js';
import { linkTo, readView, viewChanges } from './view.js';
import { Way } from './way.js';
import { count, list } from './words.js';
import './pastes.js';
import './theme.js';

/** The nodes send ten frames a second; more pictures would show nothing new. */
const PICTURE_MILLIS = 100;

/** A chosen event is shown with so many seconds before and after it. */
const AROUND_SECONDS = 300;

/** The charts point to the failing clients after so many seconds with errors within a minute. */
const FAILING_SECONDS = 10;

const $ = id => document.getElementById(id);

const showsRaft = () => readView().screen === 'raft';
const showsActivity = () => readView().screen === 'activity';
const showsOverview = () => readView().screen === 'overview';

const cluster = new Cluster({
  onChange: () => { isChanged = true; },
  onMessages: (node, sent) => showsRaft() && messages.show(node, sent),
  onTokenNeeded: () => login.onTokenRefused()
}, () => sessionStorage.getItem(AUTHORIZATION));

const login = new Login(false, () => cluster.needsToken && cluster.open());
const overview = new Overview();
const activity = new Activity(cluster);
const disk = new Disk(cluster);
const flushNotice = new FlushNotice();
const state = new State($('title'), $('why'), $('todo'), $('figures'));
const lanes = new Lanes($('lanes'), $('axis'), $('scale'), (first, last) => way.choose(first, last));
const ring = new Ring($('ring'), name => {
  lanes.toggle(name);
  faults.point(name);
});
const faults = new Faults({
  part: $('faults'), toggle: $('cause'), panel: $('failures'), scenarios: $('scenarios'), nodes: $('node-faults'),
  said: $('caused')
}, cluster);
const messages = new Messages(ring);
const way = new Way($('way-name'), $('way'));
const interval = new Interval();
const charts = new Charts($('charts'), CHARTS, $('at'), cluster.history, interval);
const cacheCharts = new Charts($('cache-charts'), CACHE_CHARTS, $('cache-at'), cluster.history, interval);
const events = new Events($('events'), $('moreevents'), second => {
  interval.choose(second - AROUND_SECONDS, Math.min(second + AROUND_SECONDS, Math.max(second, cluster.history.end())));
  charts.choose(second);
  $('written').scrollIntoView({ block: 'nearest' });
});

new CommandBar($('command'));

let isChanged = true;
let drawnAt = 0;

function draw(now) {
  requestAnimationFrame(draw);
  if ((isChanged && now - drawnAt >= PICTURE_MILLIS) || now - drawnAt >= 1000) {
    isChanged = false;
    drawnAt = now;
    drawPicture(pictureOf(cluster, Date.now()));
  }
}

function drawPicture(picture) {
  const name = picture.teller?.report.cluster ?? '';
  say($('cluster-name'), name ? `cluster ${name}, ` : '');
  say($('home'), cluster.home ? `served by ${cluster.home}` : '');
  say($('version'), versions(picture));
  say($('slowness'), slowness(picture));
  state.draw(picture, name);
  const live = picture.nodes.filter(({ view }) => view.isLive);
  flushNotice.draw(live.map(({ view }) => view.report), 'data.html');
  $('busy').hidden = !showsActivity() || picture.nodes.length === 0;
  $('space').hidden = !showsDisk() || picture.nodes.length === 0;
  $('overview').hidden = $('roles').hidden = !showsOverview() || picture.nodes.length === 0;
  if (!showsOverview()) {
    $('attention').hidden = true;
  }
  $('cluster').hidden = !showsRaft() || picture.nodes.length === 0;
  $('time').hidden = $('figures').hidden = picture.nodes.length === 0;
  if (showsRaft()) {
    ring.draw(picture);
    faults.draw(picture);
    lanes.draw(picture);
    way.draw(cluster);
  } else if (showsActivity()) {
    activity.draw(picture);
  } else if (!$('space').hidden) {
    disk.draw(picture);
  } else {
    overview.draw(picture, cluster.events);
    if (!$('cache').hidden) {
      cacheCharts.draw(cluster.events, picture.load);
    }
  }
  if (live.length > 0) {
    interval.offerWriters(showsOverview());
  }
  const end = cluster.history.end();
  charts.draw(cluster.events, picture.load);
  const { title, note } = charts.caption();
  say($('span'), title);
  say($('recorded'), note);
  $('to-errors').hidden = showsActivity() || !hasLastingErrors(end);
  events.draw(cluster.events.filter(event => interval.includes(event, end)), picture.teller?.report);
}

/** Probes and handshakes cause an error now and then, which is no reason to look. */
function hasLastingErrors(end) {
  return Array.from({ length: 60 }, (_, i) => cluster.history.at(end - i, 1)).filter(sample => sample?.errors > 0).length >= FAILING_SECONDS;
}

/** The release that the nodes run. During an upgrade, each node's own. */
function versions({ nodes }) {
  const reports = nodes.map(node => node.view.report).filter(Boolean);
  const all = [...new Set(reports.map(report => report.version))];
  const nodesOf = version => list(reports.filter(report => report.version === version).map(report => report.node));
  return all.map(version => `, version ${version}${all.length > 1 ? ` on ${nodesOf(version)}` : ''}`).join('');
}

/** How much slower than life the messages travel. */
function slowness({ nodes }) {
  const trips = nodes.map(node => node.member.roundTripMillis).filter(millis => millis > 0);
  if (trips.length === 0) {
    return '';
  }
  const times = TRAVEL_MILLIS / (Math.min(...trips) / 2);
  const rounded = Number(times.toPrecision(1));
  return `lines: round trip · slowed down ${count(rounded)} times`;
}

$('morecharts').addEventListener('click', () => {
  const showsAll = $('morecharts').getAttribute('aria-expanded') !== 'true';
  charts.show(showsAll ? [...CHARTS, ...MORE_CHARTS] : CHARTS);
  set($('morecharts'), { 'aria-expanded': showsAll });
  say($('morecharts'), showsAll ? 'Show fewer' : 'Show apply queue, memory, disk, history size');
});

/** The link of a screen keeps the rest of the view. */
function drawScreenLinks() {
  const view = readView();
  for (const screen of ['overview', 'activity', 'disk', 'raft']) {
    set($(`to-${screen}`), { href: linkTo({ ...view, screen }), 'aria-current': screen === view.screen ? 'page' : null });
  }
  set($('to-data'), { href: `data.html${view.database ? linkTo({ database: view.database }) : ''}` });
  set($('to-errors'), { href: linkTo({ ...view, screen: 'activity' }) });
}

viewChanges.addEventListener('change', () => {
  isChanged = true;
  drawScreenLinks();
});

// A browser allows six connections to a node, all tabs together: hidden ones let go.
document.addEventListener('visibilitychange', () => (document.hidden ? cluster.close() : cluster.open()));

drawScreenLinks();
cluster.open();
requestAnimationFrame(draw);
