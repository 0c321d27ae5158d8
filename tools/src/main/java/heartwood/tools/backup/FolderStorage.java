package heartwood.tools.backup;

import heartwood.storage.Directories;
import heartwood.tools.console.Output;
import heartwood.tools.console.OutputFile;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/** Files on this machine. Immutable. */
record FolderStorage(Path root) implements Storage {
  @Override
  public boolean exists(String name) {
    Path file = root.resolve(name);
    return Files.exists(file) && !Files.isDirectory(file);
  }

  /** Enters only the folders of origins: a volume may have others that cannot be read. */
  @Override
  public Map<String, Long> list() throws IOException {
    Map<String, Long> sizes = new HashMap<>();
    if (Files.exists(root)) {
      addFiles("", sizes);
    }
    return sizes;
  }

  private void addFiles(String folder, Map<String, Long> sizes) throws IOException {
    for (Path child : Directories.list(root.resolve(folder))) {
      String name = folder + child.getFileName();
      try {
        if (!Files.isDirectory(child)) {
          sizes.put(name, Files.size(child));
        } else if (name.matches(ArchiveFile.FOLDER)) {
          addFiles(name + "/", sizes);
        }
      } catch (NoSuchFileException e) {
        sizes.remove(name); // A running archive has renamed or deleted it.
      }
    }
  }

  @Override
  public InputStream open(String name) throws IOException {
    return Files.newInputStream(root.resolve(name));
  }

  @Override
  public InputStream open(String name, long offset) throws IOException {
    return Channels.newInputStream(Files.newByteChannel(root.resolve(name)).position(offset));
  }

  @Override
  public Output create(String name, boolean mayReplace) throws IOException {
    Path file = root.resolve(name);
    Path folder = file.getParent();
    if (!name.isEmpty() && folder != null && !Files.isDirectory(folder)) {
      Directories.create(folder);
    }
    return OutputFile.create(file, mayReplace);
  }

  @Override
  public void delete(String name) throws IOException {
    Files.deleteIfExists(root.resolve(name));
  }

  @Override
  public String describe(String name) {
    return root.resolve(name).toString();
  }

  @Override
  public void close() {}
}
