// The server-sent events of one node's admin port.

/** A node sends several frames a second; one that is silent for so long has stopped or is cut off. */
const SILENT_MILLIS = 2500;
const CONNECT_MILLIS = 15000;
const FIRST_RETRY_MILLIS = 250;
const LAST_RETRY_MILLIS = 2000;

/**
 * Reads a node's events until it is closed, and connects again whenever the node is lost.
 *
 * Not an EventSource: that sends no token, and does not distinguish a lost node from one that is
 * slow.
 */
export class Stream {
  #url;
  #listener;
  #token;
  #abort = new AbortController();
  #lastId = null;
  #retryMillis = FIRST_RETRY_MILLIS;
  #timer;
  #isClosed = false;

  /**
   * @param url the address of the events; it may be relative to the page
   * @param listener onEvent(type, data), onLost(), onTokenNeeded()
   * @param token gives the admin-token, or null
   */
  constructor(url, listener, token) {
    this.#url = url;
    this.#listener = listener;
    this.#token = token;
    this.#run();
  }

  close() {
    this.#isClosed = true;
    clearTimeout(this.#timer);
    this.#abort.abort();
  }

  async #run() {
    try {
      await this.#read();
    } catch {
      // The node refuses or breaks the connection, or was silent for too long.
    }
    clearTimeout(this.#timer);
    if (!this.#isClosed) {
      this.#listener.onLost();
      this.#timer = setTimeout(() => this.#run(), this.#retryMillis);
      this.#retryMillis = Math.min(2 * this.#retryMillis, LAST_RETRY_MILLIS);
    }
  }

  async #read() {
    this.#abort = new AbortController();
    this.#expectBytes(CONNECT_MILLIS);
    const response = await fetch(this.#url, {
      headers: this.#headers(), signal: this.#abort.signal, cache: 'no-store'
    });
    if (response.status === 401) {
      this.#listener.onTokenNeeded();
    }
    if (!response.ok) {
      return;
    }
    const reader = response.body.pipeThrough(new TextDecoderStream()).getReader();
    let text = '';
    for (;;) {
      const { done, value } = await reader.read();
      if (done) {
        return;
      }
      this.#expectBytes(SILENT_MILLIS);
      const frames = (text + value).split('\n\n');
      text = frames.pop();
      frames.forEach(frame => this.#take(frame));
    }
  }

  #headers() {
    const headers = {};
    if (this.#token()) {
      headers.Authorization = `Bearer ${this.#token()}`;
    }
    if (this.#lastId) {
      headers['Last-Event-ID'] = this.#lastId;
    }
    return headers;
  }

  #expectBytes(withinMillis) {
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => this.#abort.abort(), withinMillis);
  }

  #take(frame) {
    const fields = Object.fromEntries(frame.split('\n').map(line => {
      const colon = line.indexOf(':');
      return [line.slice(0, colon), line.slice(colon + 1).trimStart()];
    }));
    if (fields.data) {
      this.#retryMillis = FIRST_RETRY_MILLIS;
      this.#lastId = fields.id ?? this.#lastId;
      this.#listener.onEvent(fields.event, JSON.parse(fields.data));
    }
  }
}
