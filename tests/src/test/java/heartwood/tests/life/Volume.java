package heartwood.tests.life;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.testsupport.ProcessRun;
import heartwood.testsupport.Unchecked;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * A node's data folder. A shell does all work on it, as an operator's would. This JVM must not open
 * the files of a running node either, because closing one releases the node's locks.
 *
 * <p>Only the steps that need root may use GNU's options: {@code tests/check stranger} checks that.
 */
final class Volume implements AutoCloseable {
  private static final String OTHER_USER = "4711";

  final Path home;
  final boolean isOnSmallDisk;

  /** The linked subfolders, and their targets. */
  final Map<Path, Path> links = new HashMap<>();

  Path path;
  private final List<Path> mounts = new ArrayList<>();
  private boolean hasOtherOwner;
  private int folderCount;

  Volume(Path home, boolean isOnSmallDisk) {
    this.home = home;
    this.isOnSmallDisk = isOnSmallDisk;
    path = home;
    sh(
        "chmod 755 . && mkdir disk"
            + (isOnSmallDisk ? " && mount -t tmpfs -o size=256m life disk" : ""));
    path = newFolder("disk/data");
  }

  /** Runs a script in the folder. */
  String sh(String script) {
    ProcessRun run = ProcessRun.of(new ProcessBuilder("sh", "-c", script).directory(path.toFile()));
    assertThat(run.exitCode()).as("%s%n%s", script, run.output()).isZero();
    return run.output();
  }

  Path newFolder(String name) {
    return Unchecked.get(() -> Files.createDirectory(home.resolve(name + ++folderCount)));
  }

  /** The relative paths of all files, also behind links. */
  List<String> files() {
    return sh("find -L . -type f 2>/dev/null | cut -c 3-").lines().sorted().toList();
  }

  /** Copies those of the files that still exist, with their folders. */
  void copyTo(Path folder, List<String> files) {
    String copy = "to=" + folder + "/$file; mkdir -p ${to%/*} && cp -pL $file $to";
    sh("umask 077; for file in " + String.join(" ", files) + "; do " + copy + "; done; true");
  }

  /** Unpacks a copy over the files. Each subfolder has its own tar, so that a link stays one. */
  void overwriteWith(Path copy) {
    sh(
        """
        for name in $(ls -A %1$s); do
          if [ -d $name ] && [ -d %1$s/$name ]; then folder=$name name=.; else folder=.; fi
          tar -cf - -C %1$s/$folder $name | tar -xf - -C $folder || exit
        done
        """
            .formatted(copy));
  }

  /** Goes on in a new folder, which a script fills. The script gets the folder as $new. */
  void replace(String script) {
    Path next = newFolder("disk/data");
    if (isOnSmallDisk) { // It has no space for both.
      Path spare = newFolder("spare");
      sh("new=" + spare + "; " + script);
      empty();
      sh("cp -a %1$s/. %2$s && rm -r %1$s".formatted(spare, next));
    } else {
      sh("new=" + next + "; " + script);
      empty();
    }
    path = next;
    giveToOwner();
  }

  void empty() {
    mounts.forEach(mount -> sh("umount --lazy " + mount));
    mounts.clear();
    links.clear();
    sh("find . -mindepth 1 -delete; rm -rf ../part*");
  }

  /** Moves a subfolder elsewhere on the disk, and leaves a link or a mount in its place. */
  void moveOut(String name, boolean isMount) {
    Path part = path.resolve(name);
    if (Files.exists(part) && !links.containsKey(part) && !mounts.contains(part)) {
      String leave = isMount ? "mkdir %1$s && mount --bind %2$s %1$s" : "ln -s %2$s %1$s";
      Path target = newFolder("disk/part");
      sh(("rmdir %2$s && mv %1$s %2$s && " + leave).formatted(part, target));
      if (isMount) {
        mounts.add(part);
      } else {
        links.put(part, target);
      }
      giveToOwner();
    }
  }

  /** Deletes the old files behind links that have become folders, and the kept links to them. */
  void deleteUnlinked(Predicate<Path> wasAnnounced) {
    for (Path link : List.copyOf(links.keySet())) {
      if (wasAnnounced.test(link) && !Files.isSymbolicLink(link)) {
        sh("rm -r %1$s && find . -lname %1$s -delete".formatted(links.remove(link)));
      }
    }
  }

  void chown() {
    hasOtherOwner = true;
    sh("chown -R %1$s:%1$s . && chmod 700 .".formatted(OTHER_USER));
    giveToOwner();
  }

  /** A node in this JVM runs as root, but stands for a service of the folder's owner. */
  void giveToOwner() {
    if (hasOtherOwner) {
      sh("find .. -mindepth 1 -user 0 -exec chown -h %1$s:%1$s {} +".formatted(OTHER_USER));
    }
  }

  void checkOwnerHasAccess() {
    if (hasOtherOwner) {
      String asOwner = "setpriv --clear-groups --reuid %1$s --regid %1$s ".formatted(OTHER_USER);
      assertThat(sh(asOwner + "find -L . ! -writable 2>&1; true"))
          .as("files that the service cannot use")
          .isEmpty();
    }
  }

  @Override
  public void close() {
    empty();
    if (isOnSmallDisk) {
      sh("umount --lazy " + path.getParent());
    }
  }
}
