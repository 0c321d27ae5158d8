/**
 * Sends a node's spans to an OpenTelemetry collector. The only package that knows OpenTelemetry. A
 * node without {@code trace-otlp-endpoint} loads none of its classes. Begin with {@link
 * heartwood.tools.trace.OtlpExporter}, which has a thread of its own.
 */
@NullMarked
package heartwood.tools.trace;

import org.jspecify.annotations.NullMarked;
