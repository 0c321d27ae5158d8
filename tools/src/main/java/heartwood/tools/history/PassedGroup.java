package heartwood.tools.history;

import heartwood.resp.Reply;
import heartwood.tools.client.Words;
import java.util.List;

/**
 * A row of TIMELINE CONFLICTS … GROUPS: a consumer group that will not get restored entries.
 * Immutable.
 *
 * @param id the argument of the XGROUP SETID that delivers them
 * @param twiceCount the entries that the group then gets a second time
 */
record PassedGroup(byte[] name, String id, long missedCount, long twiceCount) {
  static PassedGroup of(Reply row) {
    List<Reply> parts = Words.list(row);
    return new PassedGroup(
        Words.bytes(parts.get(0)),
        Words.text(parts.get(1)),
        Words.number(parts.get(2)),
        Words.number(parts.get(3)));
  }
}
