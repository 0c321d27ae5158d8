/**
 * {@code heartwood dist}: builds the packages from a checkout that Maven has built.
 *
 * <pre>
 *   Checkout ─► Installation ─┬─ the directory, and its tarball
 *                             ├─ DebianPackage
 *                             └─ OciImage, with ImageSystem
 * </pre>
 *
 * <p>The files that are not generated are beside the Java sources, in {@code tree}, {@code deb} and
 * {@code image}. Only the training of the image's Java uses threads and the network, on loopback.
 * Begin with {@link heartwood.dist.DistCommand}.
 */
@NullMarked
package heartwood.dist;

import org.jspecify.annotations.NullMarked;
