// The six scenes. What happened before a scene is prepared unseen. Each act then waits for its condition, if it
// has one, and for some milliseconds after it or after the act before. Then it waits for what it needs.
'use strict';

/** Has a node lead and take some writes, until all nodes agree. */
function lead(world, name, ...writes) {
  const isSettled = () => world.isSettled();
  world.passUntil(isSettled);
  if (world.leader()?.id !== name) {
    world.does('transfer', numberOf(name));
    world.passUntil(() => world.leader()?.id === name && isSettled());
  }
  for (const write of writes) {
    world.does('put', numberOf(name), ...write.split('='));
    world.passUntil(isSettled);
  }
}

/** An act that writes at the leader. The visitor may have stopped it, so the act waits for one. */
const putAtLeader = (key, value) => ({
  needs: world => world.leader(),
  run: world => world.does('put', numberOf(world.leader().id), key, value)
});
const leaderIsNot = (...names) => world => world.leader() && !names.includes(world.leader().id);

const SCENES = [
  {
    name: 'Election',
    title: 'Five nodes, no leader.',
    why: 'Each node waits a random time for a leader. The arc around it shows how much is left. The node whose arc ends first asks for votes.',
    seed: 14,
    prepare() {},
    acts: []
  },
  {
    name: 'Replication',
    title: 'n3 leads. A write is on its way.',
    why: 'A write counts once three of five nodes have stored it. Follow the cell: it travels along the lines and lands in the logs below.',
    seed: 11,
    prepare: world => lead(world, 'n3', 'x=1', 'y=4', 'x=3'),
    acts: [
      { after: 24, ...putAtLeader('x', '7') },
      { after: 86, ...putAtLeader('y', '2') }
    ]
  },
  {
    name: 'The leader fails',
    title: 'n3 leads, but not for long.',
    why: 'A leader keeps its place by heartbeats alone. When they stop, the others choose a new one.',
    seed: 23,
    prepare: world => lead(world, 'n3', 'x=1', 'y=4', 'x=3'),
    acts: [
      { after: 30, run: world => world.does('stop', 3) },
      { when: leaderIsNot('n3'), after: 50, ...putAtLeader('x', '8') },
      { after: 80, run: world => world.does('start', 3) }
    ]
  },
  {
    name: 'Split vote',
    title: 'Two nodes will ask at once.',
    why: 'With n1 gone, two timers end almost together. Each asks the others, and each gets only a part of the votes.',
    seed: 185,
    prepare: world => lead(world, 'n1', 'x=1', 'y=4', 'x=3'),
    acts: [{ after: 30, run: world => world.does('stop', 1) }]
  },
  {
    name: 'Partition',
    title: 'n1 leads. The network is about to break.',
    why: 'Watch both sides take a write. Only one of the two can keep it.',
    seed: 24,
    prepare: world => lead(world, 'n1', 'x=1', 'y=4', 'x=3'),
    acts: [
      { after: 30, run: world => world.does('cut', bitsOf(['n1', 'n2'])) },
      { after: 30, run: world => world.does('put', 1, 'x', '9') },
      { when: leaderIsNot('n1', 'n2'), after: 40, ...putAtLeader('x', '5') },
      { after: 100, run: world => world.does('cut', 0) }
    ]
  },
  {
    name: 'Snapshot',
    title: 'n5 was stopped and has missed much.',
    why: 'A log can’t grow for ever. The others have replaced its old part by a snapshot: the data as they stood then.',
    seed: 23,
    prepare(world) {
      lead(world, 'n2', 'x=1', 'y=4');
      world.does('stop', 5);
      lead(world, 'n2', 'x=3', 'y=6', 'z=1', 'x=5');
      world.does('compact');
      lead(world, 'n2', 'z=8', 'y=9');
    },
    acts: [
      { after: 26, run: world => world.does('start', 5) },
      { after: 52, ...putAtLeader('z', '4') }
    ]
  }
];
