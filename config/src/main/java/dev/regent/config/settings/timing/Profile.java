package dev.regent.config.settings.timing;

import dev.regent.protocol.ProfileName;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** Timings that were chosen to work together. reference.conf shows the same numbers. */
public record Profile(LeaseTimings lease, ElectionTimings election, RoleTimings roles) {
  /** For one region, including virtual machines that are paused for at most 2 s: lease 4 s. */
  public static final Profile DEFAULT =
      new Profile(
          new LeaseTimings(
              millis(4000), millis(750), millis(3400), 5, millis(600), millis(300), Duration.ZERO),
          new ElectionTimings(millis(300), millis(1000), millis(150)),
          new RoleTimings(millis(5000), millis(400), millis(30_000), Duration.ZERO, millis(250)));

  /** For quiet machines and a local network only: lease 1.8 s. */
  public static final Profile FAST =
      new Profile(
          new LeaseTimings(
              millis(1800), millis(250), millis(1200), 5, millis(350), millis(200), Duration.ZERO),
          new ElectionTimings(millis(100), millis(600), millis(100)),
          new RoleTimings(millis(2000), millis(300), millis(30_000), Duration.ZERO, millis(150)));

  /** For dedicated machines on one switch, in a synchronous mode: lease 0.6 s. */
  public static final Profile LAN =
      new Profile(
          new LeaseTimings(
                  millis(600), millis(100), millis(450), 5, millis(150), millis(100), Duration.ZERO)
              .withPatience(DEFAULT.lease.suspectTime()),
          new ElectionTimings(millis(100), millis(400), millis(50)),
          new RoleTimings(millis(3000), millis(300), millis(30_000), Duration.ZERO, millis(150)));

  /** For virtual machines that are paused for snapshots, and for distant voters: lease 10 s. */
  public static final Profile RELAXED =
      new Profile(
          new LeaseTimings(
              millis(10_000),
              millis(750),
              millis(9000),
              5,
              millis(600),
              millis(300),
              Duration.ZERO),
          new ElectionTimings(millis(500), millis(3000), millis(300)),
          new RoleTimings(
              millis(10_000), millis(1000), millis(30_000), Duration.ZERO, millis(500)));

  /** Returns the profile with this name, as the configuration spells it. */
  public static Optional<Profile> named(String word) {
    return Stream.of(ProfileName.values())
        .filter(name -> word(name).equals(word))
        .findFirst()
        .map(Profile::of);
  }

  /** Returns the name of the profile with these timings, or "default" if they are custom. */
  public String word() {
    return word(
        Stream.of(ProfileName.values())
            .filter(name -> of(name).equals(this))
            .findFirst()
            .orElse(ProfileName.DEFAULT));
  }

  private static String word(ProfileName name) {
    return name.name().toLowerCase(Locale.ROOT);
  }

  public static Profile of(ProfileName name) {
    return switch (name) {
      case LAN -> LAN;
      case FAST -> FAST;
      case DEFAULT -> DEFAULT;
      case RELAXED -> RELAXED;
    };
  }

  /**
   * Returns the timings that apply once an operator has set the profile {@code name} (V8). This
   * object must hold the timings from the node's configuration file. The result has the timings of
   * the named profile, except that the node keeps three values that do not differ between the
   * profiles: {@code restartFirst}, its {@code restartDeadline} (raised to the new {@link
   * LeaseTimings#patience} if necessary), and its clock rate bound if that is higher than the
   * profile's.
   */
  public Profile overriddenBy(ProfileName name) {
    Profile next = of(name);
    return new Profile(
        next.lease.allowingFor(lease.clockRateBound()),
        next.election,
        new RoleTimings(
            next.roles.switchoverStopTimeout(),
            next.roles.standbyGrace(),
            Collections.max(List.of(roles.restartDeadline(), next.lease.patience())),
            roles.restartFirst(),
            next.roles.candidateWait()));
  }

  private static Duration millis(long millis) {
    return Duration.ofMillis(millis);
  }
}
