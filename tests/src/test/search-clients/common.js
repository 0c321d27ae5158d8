// What the programs of this folder share. Each takes a port, and fails at the first wrong result.
import { Embeddings } from '@langchain/core/embeddings';

export const url = `redis://127.0.0.1:${process.argv[2]}`;

export const TOPICS = ['oak', 'pine', 'river', 'stone'];

/** Made-up embeddings: how often a text names each topic. */
export class TopicCounts extends Embeddings {
  constructor() {
    super({});
  }

  async embedQuery(text) {
    return TOPICS.map(topic => text.split(topic).length - 1);
  }

  embedDocuments(texts) {
    return Promise.all(texts.map(text => this.embedQuery(text)));
  }
}

export async function listOf(items) {
  const list = [];
  for await (const item of items) {
    list.push(item);
  }
  return list;
}
