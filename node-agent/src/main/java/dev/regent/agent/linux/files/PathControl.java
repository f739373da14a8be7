package dev.regent.agent.linux.files;

import java.io.IOException;
import java.nio.file.FileSystemLoopException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * Describes which users can change what a path leads to: the owners and writers of the file itself,
 * and of every directory and symbolic link on the way to it.
 */
public record PathControl(List<Step> steps) {
  private static final int MOST_LINKS = 40;
  private static final int GROUP_WRITE = 0x10;
  private static final int OTHER_WRITE = 0x2;
  private static final int STICKY = 0x200;
  private static final int TYPE = 0xF000;
  private static final int LINK = 0xA000;

  public PathControl {
    steps = List.copyOf(steps);
  }

  /**
   * A file, directory or link that is visited while the path is resolved.
   *
   * @param writingGroup the group that may write to it
   * @param open whether everyone may write to it, or it has an access control list that may allow
   *     writes
   */
  public record Step(Path path, int owner, Optional<Integer> writingGroup, boolean open) {

    static Step of(Path path, boolean passedThrough, LinkOption... options) throws IOException {
      Map<String, Object> stat = Files.readAttributes(path, "unix:uid,gid,mode", options);
      int mode = number(stat, "mode");
      // In a sticky directory, such as /tmp, only an entry's owner can replace the entry.
      boolean ownerOnly = (mode & TYPE) == LINK || (passedThrough && (mode & STICKY) != 0);
      boolean group = !ownerOnly && (mode & GROUP_WRITE) != 0;
      boolean everyone = !ownerOnly && (mode & OTHER_WRITE) != 0;
      return new Step(
          path,
          number(stat, "uid"),
          group ? Optional.of(number(stat, "gid")) : Optional.empty(),
          everyone || (group && SystemCalls.hasAccessControlList(path)));
    }

    private static int number(Map<String, Object> stat, String name) {
      return (Integer) Objects.requireNonNull(stat.get(name));
    }

    boolean isChangeableBy(Account account) {
      return owner == account.uid()
          || open
          || writingGroup
              .filter(gid -> gid == account.gid() || account.groups().contains(gid))
              .isPresent();
    }

    /** Returns whether only root, the account and their primary groups can change this step. */
    boolean isExclusiveTo(Account account) {
      return (owner == 0 || owner == account.uid())
          && !open
          && writingGroup.filter(gid -> gid != 0 && gid != account.gid()).isEmpty();
    }
  }

  /**
   * Walks an existing path as the kernel would. It reads owners and modes only.
   *
   * @throws IOException if the path leads nowhere
   */
  public static PathControl of(Path path) throws IOException {
    List<Step> steps = new ArrayList<>();
    Deque<Path> ahead = new ArrayDeque<>();
    path.toAbsolutePath().forEach(ahead::add);
    Path at = Path.of("/");
    int links = 0;
    while (!ahead.isEmpty()) {
      steps.add(Step.of(at, true));
      Path next = at.resolve(ahead.removeFirst()).normalize();
      if (!Files.isSymbolicLink(next)) {
        at = next;
      } else if (++links > MOST_LINKS) {
        throw new FileSystemLoopException(path.toString());
      } else {
        steps.add(Step.of(next, true, LinkOption.NOFOLLOW_LINKS));
        Path target = Files.readSymbolicLink(next);
        for (int i = target.getNameCount() - 1; i >= 0; i--) {
          ahead.addFirst(target.getName(i));
        }
        at = target.isAbsolute() ? Path.of("/") : at;
      }
    }
    steps.add(Step.of(at, false));
    return new PathControl(steps);
  }

  /** The first step that the account can change. */
  public Optional<Path> changeableBy(Account account) {
    return steps.stream().filter(step -> step.isChangeableBy(account)).map(Step::path).findFirst();
  }

  /**
   * Returns whether the account is unable to redirect the path to another file. The account may own
   * the final file or directory.
   */
  boolean isFixedFor(Account account) {
    return steps.subList(0, steps.size() - 1).stream()
        .noneMatch(step -> step.isChangeableBy(account));
  }

  /**
   * Returns the first step that can be changed by a user or group other than root, this account and
   * their primary groups.
   */
  public Optional<Path> sharedBeyond(Account account) {
    return steps.stream().filter(step -> !step.isExclusiveTo(account)).map(Step::path).findFirst();
  }

  /** Returns the user ID of the first owner along the path that is not root. */
  public Optional<Integer> firstOwner() {
    return steps.stream().map(Step::owner).filter(owner -> owner != 0).findFirst();
  }
}
