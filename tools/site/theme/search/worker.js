// Replaces the search worker of MkDocs, which has no options for stop words or query syntax.
// It looks a query up among the names of entries.py first, and then in the text with lunr.
'use strict';

const MAX_RESULTS = 40;

globalThis.importScripts('lunr.js');
const lunr = globalThis.lunr;

/** MkDocs lists each page, and then its sections. The first section counts more than the others. */
function textIndex(docs) {
  return lunr(builder => {
    builder.ref('position');
    builder.field('title', { boost: 5 });
    builder.field('text');
    const isSection = position => docs[position].location.includes('#');
    docs.forEach((doc, position) => {
      if (isSection(position)) {
        builder.add({ ...doc, position }, { boost: isSection(position - 1) ? 1 : 1.3 });
      }
    });
  });
}

/** The sections with the query's words. Having several of them counts extra. No character is an operator. */
function byText(index, docs, query) {
  const words = lunr.tokenizer(query.replaceAll('*', ' ')).map(word => lunr.trimmer(word).toString()).filter(Boolean);
  const weight = ({ score, matchData }) => score * Object.keys(matchData.metadata).length;
  return words.length === 0 ? [] : index.query(all => all.term(words)).sort((a, b) => weight(b) - weight(a)).map(({ ref }) => docs[ref]);
}

/** The entries with these names, in the same case first. The name of a row may go on with arguments. */
function named(entries, wanted) {
  const find = fold => wanted.map(fold).flatMap(name => entries.filter(({ names, isRow }) =>
    names.map(fold).some(each => each === name || isRow && each.startsWith(`${name} `))));
  return [...find(text => text), ...find(text => text.toLowerCase())];
}

function byName(entries, query) {
  // A directive is also a flag and a variable.
  const directive = query.startsWith('HEARTWOOD_') ? query.slice(10).replaceAll('_', '-').toLowerCase() : query.replace(/^--/, '');
  const found = named(entries, [`heartwood ${query}`, query, directive]);
  if (/^[a-z]+$/.test(query)) {
    // It may be an ordinary word, so it gets one entry. A command's heading beats a field of that name.
    return found.filter(({ isReference }) => isReference).sort((a, b) => Number(a.isRow) - Number(b.isRow)).slice(0, 1);
  }
  if (found.length === 0 && /^(heartwood|-\S+|[A-Z.]{2,}) /.test(query)) {
    return byName(entries, query.slice(0, query.lastIndexOf(' '))); // a pasted command or error
  }
  const isUnfinishedName = found.length === 0 && /\w[-_.]|^--\w/.test(query);
  return isUnfinishedName ? entries.filter(({ names }) => names.some(name => name.startsWith(query))) : found;
}

/** A section's title is followed by its page's. The page stands for its first section. */
function labelled(docs, { location, title, text }) {
  const page = docs.find(doc => doc.location === location.split('#')[0]);
  const summary = text.slice(0, 200);
  return title === page.title ? { location: page.location, title, summary } : { location, title: `${title} · ${page.title}`, summary };
}

async function start() {
  const { config, docs, entries } = JSON.parse(await (await fetch('search_index.json')).text());
  // The page sends no query before this. Later ones wait until the index is built.
  globalThis.postMessage({ config });
  globalThis.postMessage({ allowSearch: true });
  lunr.tokenizer.separator = new RegExp(config.separator);
  const index = textIndex(docs);
  globalThis.addEventListener('message', ({ data }) => {
    const query = (data.query ?? '').trim().split(/\s+/).slice(0, 30).join(' ');
    const found = [...new Set([...byName(entries, query), ...byText(index, docs, query)])]
      .slice(0, MAX_RESULTS).map(each => labelled(docs, each));
    globalThis.postMessage({ results: found.filter(each => each === found.find(({ location }) => location === each.location)) });
  });
}

start();
