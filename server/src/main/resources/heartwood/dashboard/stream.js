// The server-sent events of one node's admin port.

/** A node sends several frames a second; one that is silent for so long has stopped or is cut off. */
const SILENT_MILLIS = 2500;
const CONNECT_MILLIS = 15000;
/** A firewall may never answer, so an address with an alternative gets less time. */
const FIRST_CHOICE_MILLIS = 5000;
const FIRST_RETRY_MILLIS = 250;
const LAST_RETRY_MILLIS = 2000;

/**
 * Reads a node's events until it is closed, and connects again whenever the node is lost.
 *
 * Not an EventSource: that sends no token, and does not distinguish a lost node from one that is
 * slow.
 */
export class Stream {
  #urls;
  #failureCount = 0;
  #listener;
  #authorization;
  #abort = new AbortController();
  #lastId = null;
  #retryMillis = FIRST_RETRY_MILLIS;
  #timer;
  #isClosed = false;

  /**
   * @param urls the addresses of the events, which are tried in turn; they may be relative to the page
   * @param listener onEvent(type, data, url), onLost(isTokenRefused)
   * @param authorization gives the value of that header, or null
   */
  constructor(urls, listener, authorization) {
    this.#urls = urls;
    this.#listener = listener;
    this.#authorization = authorization;
    this.#run();
  }

  close() {
    this.#isClosed = true;
    clearTimeout(this.#timer);
    this.#abort.abort();
  }

  async #run() {
    // A failure means that the node refuses or breaks the connection, or was silent for too long.
    const status = await this.#read(this.#urls[this.#failureCount % this.#urls.length]).catch(() => null);
    this.#abort.abort();
    clearTimeout(this.#timer);
    if (!this.#isClosed) {
      this.#failureCount++;
      this.#listener.onLost(status === 401);
      this.#timer = setTimeout(() => this.#run(), this.#retryMillis);
      this.#retryMillis = Math.min(2 * this.#retryMillis, LAST_RETRY_MILLIS);
    }
  }

  /** Returns the response's status when the events end. */
  async #read(url) {
    this.#abort = new AbortController();
    this.#expectBytes(url === this.#urls.at(-1) ? CONNECT_MILLIS : FIRST_CHOICE_MILLIS);
    const response = await fetch(url, {
      headers: this.#headers(), signal: this.#abort.signal, cache: 'no-store', redirect: 'error'
    });
    if (!response.ok) {
      return response.status;
    }
    const reader = response.body.pipeThrough(new TextDecoderStream()).getReader();
    let text = '';
    for (;;) {
      const { done, value } = await reader.read();
      if (done || this.#isClosed) {
        return response.status;
      }
      this.#expectBytes(SILENT_MILLIS);
      const frames = (text + value).split('\n\n');
      text = frames.pop();
      frames.forEach(frame => this.#take(frame, url));
    }
  }

  #headers() {
    const headers = {};
    if (this.#authorization()) {
      headers.Authorization = this.#authorization();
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

  #take(frame, url) {
    const fields = Object.fromEntries(frame.split('\n').map(line => {
      const colon = line.indexOf(':');
      return [line.slice(0, colon), line.slice(colon + 1).trimStart()];
    }));
    if (fields.data) {
      this.#listener.onEvent(fields.event, JSON.parse(fields.data), url);
      this.#retryMillis = FIRST_RETRY_MILLIS;
      this.#lastId = fields.id ?? this.#lastId;
      this.#failureCount = -1; // After a loss, the first address comes first again.
    }
  }
}
