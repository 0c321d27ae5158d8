/** TLS on real nodes: ports, peers, limits, and changes in a running cluster. */
@NullMarked
package heartwood.tests.tls;

import org.jspecify.annotations.NullMarked;
