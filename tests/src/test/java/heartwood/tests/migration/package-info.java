/** Tests of {@code heartwood import} and {@code heartwood export}, against a real Redis. */
@NullMarked
package heartwood.tests.migration;

import org.jspecify.annotations.NullMarked;
