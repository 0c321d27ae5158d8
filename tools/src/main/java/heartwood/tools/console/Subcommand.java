package heartwood.tools.console;

import java.util.concurrent.Callable;

/**
 * A subcommand of {@code heartwood} from another module. The module names its picocli class in
 * {@code META-INF/services}, and the command exists whenever the module is on the class path.
 */
public interface Subcommand extends Callable<Integer> {}
