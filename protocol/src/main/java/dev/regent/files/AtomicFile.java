package dev.regent.files;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.CopyOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.GroupPrincipal;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.nio.file.attribute.UserPrincipal;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;

/**
 * A file that is replaced atomically: the content goes into a temporary file, the draft, in the
 * same directory, and the draft is then renamed. Each draft has a unique name, so two writers never
 * mix their content.
 *
 * <p>A draft is never more accessible than the finished file. No symbolic link at the name of the
 * file or of the draft is followed.
 */
public final class AtomicFile {
  private static final Set<PosixFilePermission> SECRET =
      PosixFilePermissions.fromString("rw-------");

  private final Path path;
  private final Optional<Set<PosixFilePermission>> mode;
  private final Optional<UserPrincipal> owner;
  private final Optional<GroupPrincipal> group;

  private AtomicFile(
      Path path,
      Optional<Set<PosixFilePermission>> mode,
      Optional<UserPrincipal> owner,
      Optional<GroupPrincipal> group) {
    this.path = path;
    this.mode = mode;
    this.owner = owner;
    this.group = group;
  }

  /** A file with the mode that the umask gives it. */
  public static AtomicFile of(Path path) {
    return new AtomicFile(path, Optional.empty(), Optional.empty(), Optional.empty());
  }

  /** A file with mode 0600, whatever the umask. */
  public static AtomicFile secret(Path path) {
    return new AtomicFile(path, Optional.of(SECRET), Optional.empty(), Optional.empty());
  }

  /** A file with mode 0644, whatever the umask. */
  public static AtomicFile readable(Path path) {
    Set<PosixFilePermission> mode = PosixFilePermissions.fromString("rw-r--r--");
    return new AtomicFile(path, Optional.of(mode), Optional.empty(), Optional.empty());
  }

  /** A file with the mode, owner and group that {@code model} has now. */
  public static AtomicFile like(Path model, Path path) throws IOException {
    PosixFileAttributes now = Files.readAttributes(model, PosixFileAttributes.class);
    return new AtomicFile(
        path, Optional.of(now.permissions()), Optional.of(now.owner()), Optional.of(now.group()));
  }

  /** Returns the same file with this owner. */
  public AtomicFile ownedBy(UserPrincipal user) {
    return new AtomicFile(path, mode, Optional.of(user), group);
  }

  /** Creates or replaces the file, with the text in UTF-8. */
  public void write(String text, Durability durability) throws IOException {
    write(text.getBytes(StandardCharsets.UTF_8), durability);
  }

  /** Creates or replaces the file. A durable write also creates the missing directories. */
  public void write(byte[] content, Durability durability) throws IOException {
    write(content, durability, StandardCopyOption.ATOMIC_MOVE);
  }

  private void write(byte[] content, Durability durability, CopyOption... how) throws IOException {
    boolean isDurable = durability == Durability.DURABLE;
    if (isDurable) {
      Directories.create(Directories.parentOf(path));
    }
    String unique = Long.toHexString(ThreadLocalRandom.current().nextLong());
    Path draft = path.resolveSibling("." + path.getFileName() + "." + unique);
    FileChannel channel = open(draft);
    try {
      try (channel) {
        ByteBuffer bytes = ByteBuffer.wrap(content);
        while (bytes.hasRemaining()) {
          channel.write(bytes);
        }
        setAttributes(draft);
        if (isDurable) {
          channel.force(true);
        }
      }
      Files.move(draft, path, how);
    } catch (IOException failed) {
      Files.deleteIfExists(draft);
      throw failed;
    }
    if (isDurable) {
      Directories.syncParentOf(path);
    }
  }

  /** Like {@link #write(String, Durability)}, but fails if the file exists. */
  public void create(String text, Durability durability) throws IOException {
    write(text.getBytes(StandardCharsets.UTF_8), durability, new CopyOption[0]);
  }

  private FileChannel open(Path draft) throws IOException {
    return mode.isEmpty()
        ? FileChannel.open(draft, CREATE_NEW, WRITE)
        : FileChannel.open(
            draft, Set.of(CREATE_NEW, WRITE), PosixFilePermissions.asFileAttribute(SECRET));
  }

  /**
   * Sets the draft's group, owner and mode. The mode comes last, so that it never applies to the
   * wrong group.
   */
  private void setAttributes(Path draft) throws IOException {
    PosixFileAttributeView view =
        Files.getFileAttributeView(draft, PosixFileAttributeView.class, NOFOLLOW_LINKS);
    if (group.isPresent()) {
      view.setGroup(group.get());
    }
    if (owner.isPresent()) {
      view.setOwner(owner.get());
    }
    if (mode.isPresent()) {
      view.setPermissions(mode.get());
    }
  }
}
