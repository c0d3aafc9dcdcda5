// Raft for Maelstrom's lin-kv, in the style of a production library, on one event loop. It has pre-vote, a quorum
// check, pipelined appends with flow control, ReadIndex and snapshots. Followers forward requests.
const fs = require('node:fs');

const heartbeatMs = 150;
const electionMs = 500;
const maxBatch = 32;
const maxInflight = 8;
const compactAfter = 160;

// Durable state. `log` has the entries after the snapshot.
let term = 0;
let vote = null;
let snapshot = { index: 0, term: 0, pairs: [] };
let log = [];

let self, peers, wal, timer, store, commit, ballots;
let role = 'follower';
let lead = null;

// Leader state. `round` numbers the heartbeats, whose acknowledgments confirm reads.
let progress = new Map();
let reads = [];
let round = 0;
let ticks = 0;
const proposals = new Map();

const lastIndex = () => snapshot.index + log.length;
const entryAt = (index) => log[index - snapshot.index - 1];
const termAt = (index) => (index === snapshot.index ? snapshot.term : entryAt(index).term);
const hasEntry = (index, logTerm) => index <= lastIndex() && termAt(index) === logTerm;
const quorum = () => ((peers.length + 1) >> 1) + 1;
const failure = (code, text) => ({ type: 'error', code, text });
const toLine = (value) => `${JSON.stringify(value)}\n`;
const emit = (dest, body) => process.stdout.write(toLine({ src: self, dest, body }));
const send = (dest, type, fields) => emit(dest, { type, term, ...fields });

/** Returns the highest value of a progress field that a quorum has reached. */
const quorumValue = (field, own) =>
  [own, ...peers.map((peer) => progress.get(peer)[field])].toSorted((a, b) => b - a)[quorum() - 1];

function replay(record) {
  if (record.snapshot) ({ snapshot, log } = record);
  if (record.entries) log.splice(record.after - snapshot.index, Infinity, ...record.entries);
  else ({ term, vote } = record);
}

function save(record) {
  fs.writeSync(wal, toLine(record));
  replay(record);
}

function rewriteWal() {
  if (wal !== undefined) fs.closeSync(wal);
  wal = fs.openSync('wal.new', 'w');
  fs.writeSync(wal, toLine({ term, vote, snapshot, log }));
  fs.renameSync('wal.new', 'wal');
}

function loadSnapshot() {
  store = new Map(snapshot.pairs);
  commit = snapshot.index;
  rewriteWal();
}

function resetTimer() {
  clearTimeout(timer);
  if (role === 'leader') timer = setTimeout(tick, heartbeatMs);
  else timer = setTimeout(campaign, electionMs * (1 + Math.random()), 'preVote');
}

function follow(leader) {
  const wasLeader = role === 'leader';
  role = 'follower';
  lead = leader;
  if (wasLeader || leader !== null) resetTimer();
  if (!wasLeader) return;
  process.stderr.write(`${self} stepped down at term ${term}\n`);
  for (const { call } of reads.splice(0)) respond(call, failure(11, 'leader changed'));
  for (const call of proposals.values()) respond(call, failure(13, 'leader changed'));
  proposals.clear();
}

/** Starts the phase `preVote` or `vote`, which is also the node's role until the phase ends. */
function campaign(phase) {
  role = phase;
  lead = null;
  ballots = new Set();
  const next = term + 1;
  if (phase === 'vote') save({ term: next, vote: self });
  resetTimer();
  for (const peer of peers) send(peer, phase, { term: next, index: lastIndex(), logTerm: termAt(lastIndex()) });
  tally(self);
}

function tally(voter) {
  if (ballots.add(voter).size < quorum()) return;
  if (role === 'preVote') campaign('vote');
  else becomeLeader();
}

function becomeLeader() {
  process.stderr.write(`${self} is leader at term ${term}\n`);
  role = 'leader';
  lead = self;
  ticks = 0;
  const initial = { mode: 'probe', match: 0, next: lastIndex() + 1, round: 0, active: false };
  progress = new Map(peers.map((peer) => [peer, { ...initial, inflight: [] }]));
  resetTimer();
  propose(null);
}

function isUpToDate({ index, logTerm }) {
  const own = termAt(lastIndex());
  return logTerm > own || (logTerm === own && index >= lastIndex());
}

function tick() {
  resetTimer();
  ping();
  if (++ticks * heartbeatMs < 2 * electionMs) return;
  ticks = 0;
  const active = [...progress.values()].filter((pr) => pr.active);
  for (const pr of active) pr.active = false;
  if (active.length + 1 < quorum()) follow(null);
}

function ping() {
  round++;
  for (const [peer, pr] of progress) send(peer, 'ping', { round, commit: Math.min(commit, pr.match) });
}

function propose(op) {
  save({ after: lastIndex(), entries: [{ term, op }] });
  for (const peer of peers) pump(peer);
  maybeCommit();
}

/** Sends a peer as much of the log as its window allows. */
function pump(peer) {
  const pr = progress.get(peer);
  while (pr.next <= lastIndex() && pr.inflight.length < (pr.mode === 'stream' ? maxInflight : 1)) {
    const index = pr.next - 1;
    pr.sentInRound = round;
    if (index < snapshot.index) {
      Object.assign(pr, { mode: 'snapshot', inflight: [snapshot.index] });
      send(peer, 'snap', { snapshot });
    } else {
      const entries = log.slice(index - snapshot.index, index - snapshot.index + maxBatch);
      send(peer, 'app', { index, logTerm: termAt(index), entries, commit });
      pr.inflight.push(index + entries.length);
      if (pr.mode === 'stream') pr.next += entries.length;
    }
  }
}

function probe(peer, next) {
  Object.assign(progress.get(peer), { mode: 'probe', next, inflight: [] });
  pump(peer);
}

function maybeCommit() {
  const index = quorumValue('match', lastIndex());
  if (index > commit && termAt(index) === term) commitTo(index);
  serveReads();
}

function commitTo(index) {
  while (commit < index) {
    const { op } = entryAt(++commit);
    const result = op && execute(op);
    if (proposals.has(commit)) respond(proposals.get(commit), result);
    proposals.delete(commit);
  }
  if (commit - snapshot.index < compactAfter) return;
  const compacted = { index: commit, term: termAt(commit), pairs: [...store] };
  log = log.slice(commit - snapshot.index);
  snapshot = compacted;
  rewriteWal();
}

function serveReads() {
  if (termAt(commit) !== term) return;
  const confirmed = quorumValue('round', round);
  while (reads.length > 0 && reads[0].round <= confirmed) {
    const { call } = reads.shift();
    respond(call, execute(call.op));
  }
}

function execute({ type, key, value, from, to }) {
  if (type !== 'write' && !store.has(key)) return failure(20, 'missing key');
  if (type === 'read') return { type: 'read_ok', value: store.get(key) };
  if (type === 'cas' && store.get(key) !== from) return failure(22, 'compare failed');
  store.set(key, type === 'cas' ? to : value);
  return { type: `${type}_ok` };
}

function submit(call) {
  if (role !== 'leader') {
    if (lead !== null && call.origin === self) emit(lead, { type: 'fwd', call });
    else respond(call, failure(11, 'no leader'));
  } else if (call.op.type === 'read') {
    ping();
    reads.push({ call, round });
    serveReads();
  } else {
    proposals.set(lastIndex() + 1, call);
    propose(call.op);
  }
}

function respond(call, result) {
  if (call.origin === self) emit(call.client, { ...result, in_reply_to: call.op.msg_id });
  else emit(call.origin, { type: 'fwdResp', call, result });
}

const handlers = {
  preVote(from, m) {
    const reject = m.term <= term || lead !== null || !isUpToDate(m);
    send(from, 'preVoteResp', { term: reject ? term : m.term, reject });
  },
  preVoteResp(from, m) {
    if (role === 'preVote' && !m.reject && m.term === term + 1) tally(from);
  },
  vote(from, m) {
    const reject = (vote !== null && vote !== from) || !isUpToDate(m);
    if (!reject) {
      save({ term, vote: from });
      resetTimer();
    }
    send(from, 'voteResp', { reject });
  },
  voteResp(from, m) {
    if (role === 'vote' && !m.reject) tally(from);
  },
  ping(from, m) {
    follow(from);
    commitTo(m.commit);
    send(from, 'pong', { round: m.round });
  },
  pong(from, m) {
    if (role !== 'leader') return;
    const pr = progress.get(from);
    Object.assign(pr, { active: true, round: Math.max(pr.round, m.round) });
    // The peer has answered a later heartbeat, so the messages in flight were probably lost.
    const isLost = pr.inflight.length > 0 && m.round > pr.sentInRound;
    if (isLost) probe(from, pr.mode === 'stream' ? pr.match + 1 : pr.next);
    serveReads();
  },
  app(from, m) {
    follow(from);
    if (m.index < commit) send(from, 'appResp', { index: commit, reject: false });
    else if (hasEntry(m.index, m.logTerm)) {
      const known = m.entries.findIndex((entry, i) => !hasEntry(m.index + 1 + i, entry.term));
      if (known >= 0) save({ after: m.index + known, entries: m.entries.slice(known) });
      const index = m.index + m.entries.length;
      commitTo(Math.min(m.commit, index));
      send(from, 'appResp', { index, reject: false });
    } else send(from, 'appResp', { index: m.index, reject: true, hint: commit });
  },
  appResp(from, m) {
    if (role !== 'leader') return;
    const pr = progress.get(from);
    if (m.index <= pr.match) return;
    if (m.reject) {
      const next = Math.max(pr.match, m.hint) + 1;
      if (next < pr.next) probe(from, next);
      return;
    }
    pr.match = m.index;
    pr.inflight = pr.mode === 'stream' ? pr.inflight.filter((index) => index > pr.match) : [];
    Object.assign(pr, { mode: 'stream', next: Math.max(pr.next, pr.match + 1) });
    pump(from);
    maybeCommit();
  },
  snap(from, m) {
    follow(from);
    if (m.snapshot.index <= commit || hasEntry(m.snapshot.index, m.snapshot.term)) commitTo(m.snapshot.index);
    else {
      snapshot = m.snapshot;
      log = [];
      loadSnapshot();
    }
    send(from, 'appResp', { index: commit, reject: false });
  },
};

function step(from, m) {
  // Pre-votes carry a term that has not started yet.
  const isProspective = m.type === 'preVote' || (m.type === 'preVoteResp' && !m.reject);
  if (m.term > term && !isProspective) {
    save({ term: m.term, vote: null });
    follow(null);
  }
  if (m.term >= term || isProspective) handlers[m.type](from, m);
  else if (m.type === 'ping') send(from, 'pong', { round: 0 });
}

function init(src, body) {
  self = body.node_id;
  peers = body.node_ids.filter((id) => id !== self);
  const lines = fs.existsSync('wal') ? fs.readFileSync('wal', 'utf8').split('\n').slice(0, -1) : [];
  for (const line of lines) replay(JSON.parse(line));
  loadSnapshot();
  resetTimer();
  emit(src, { type: 'init_ok', in_reply_to: body.msg_id });
}

function receive({ src, body }) {
  if (body.type === 'init') init(src, body);
  else if (self === undefined) return;
  else if (body.type in handlers) step(src, body);
  else if (body.type === 'fwd') submit(body.call);
  else if (body.type === 'fwdResp') respond(body.call, body.result);
  else submit({ origin: self, client: src, op: body });
}

let partial = '';
process.stdin.setEncoding('utf8').on('data', (chunk) => {
  const lines = (partial + chunk).split('\n');
  partial = lines.pop();
  for (const line of lines) receive(JSON.parse(line));
});
process.stdin.on('end', () => process.exit());
