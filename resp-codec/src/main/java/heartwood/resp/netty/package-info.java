/**
 * Encodes and decodes requests and replies in Netty's buffers.
 *
 * <pre>
 *   client                                                       server
 *
 *   RequestEncoder ──► *2 CRLF $3 CRLF GET CRLF $1 CRLF k CRLF ──► RespDecoder ──► Request
 *   (cli, bench)                                                   within FrameLimits     │
 *                                                                                 a command
 *                                                                                         ▼
 *   Reply ◄── ReplyDecoder ◄────────── $5 CRLF hello CRLF ◄────── ByteBufReplySink ◄─ ReplySink
 *
 *   below both:  NumberLine, a short line as one eight-byte word
 * </pre>
 *
 * <p>Begin with {@link heartwood.resp.netty.RespDecoder}, which reads every byte that clients send,
 * then {@link heartwood.resp.netty.ByteBufReplySink}. This package knows no command, channel,
 * thread or clock: the caller fills the buffers. Every object belongs to one connection and is
 * confined to its thread.
 *
 * <p>Why not netty-codec-redis? The server must not create an object per argument, or pass on a
 * request before its last byte has arrived. And that codec only knows RESP2 (the type bytes {@code
 * + - : $ *}), while current clients begin with HELLO 3. So here only a test uses it, for
 * comparison: whatever that codec can read, this package must read the same way.
 *
 * <p>The tests also compare with a real redis-server, if one is installed. Each build runs a fuzzer
 * for a short time. To run it for five minutes: {@code mvn -q -pl :resp-codec test
 * -Dtest=RespFuzzerTest -Dfuzz.seconds=300}.
 */
@NullMarked
package heartwood.resp.netty;

import org.jspecify.annotations.NullMarked;
