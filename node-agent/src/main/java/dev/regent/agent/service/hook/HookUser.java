package dev.regent.agent.service.hook;

import dev.regent.agent.linux.files.Account;
import dev.regent.agent.linux.files.Login;
import dev.regent.agent.linux.files.PathControl;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/**
 * The user that a hook runs as. Being able to change a hook must not give anyone more rights, so a
 * hook runs as root only if root alone can change it and the directories above it.
 *
 * @param variables the environment variables of that user's login
 * @param warning why the hook runs as the unprivileged user {@code nobody}, if it does
 */
public record HookUser(
    String name, Account account, Map<String, String> variables, Optional<String> warning) {
  private static final HookUser SELF =
      new HookUser(System.getProperty("user.name"), Account.SELF, Map.of(), Optional.empty());

  /**
   * Chooses the user for the file as it is now.
   *
   * @param configured the value of {@code hook-user}
   * @throws IOException if the file or the configured user does not exist
   */
  public static HookUser of(Path file, Optional<String> configured) throws IOException {
    if (!Account.isRoot()) {
      return SELF;
    }
    if (configured.isPresent() && !Account.named(configured.get()).isSelf()) {
      return named(configured.get());
    }
    PathControl control = PathControl.of(file);
    HookUser owner = control.firstOwner().map(HookUser::numbered).orElse(SELF);
    return control.sharedBeyond(owner.account).map(path -> nobody(file, path)).orElse(owner);
  }

  private static HookUser named(String user) throws IOException {
    Login login = Login.of(user);
    return new HookUser(login.name(), Account.named(user), login.variables(), Optional.empty());
  }

  private static HookUser numbered(int uid) {
    String number = Integer.toUnsignedString(uid);
    try {
      return named(number);
    } catch (IOException withoutLogin) {
      return new HookUser(number, Account.numbered(uid), Map.of("HOME", "/"), Optional.empty());
    }
  }

  private static HookUser nobody(Path file, Path shared) {
    String warning =
        ("%s runs as the user nobody, because several users can change %s; leave that to one"
                + " user, or set regent.node.hook-user")
            .formatted(file, shared);
    return new HookUser("nobody", Account.UNPRIVILEGED, Map.of("HOME", "/"), Optional.of(warning));
  }
}
