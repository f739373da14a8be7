package dev.regent.simulation.mutants.scene.health;

import static dev.regent.simulation.mutants.scene.SceneKit.require;
import static dev.regent.simulation.mutants.scene.SceneKit.seconds;

import dev.regent.agent.engine.postgres.health.core.CommitWaits;
import dev.regent.agent.service.health.core.LoginFailures;
import dev.regent.protocol.Lsn;
import dev.regent.protocol.MonotonicTime;
import dev.regent.simulation.mutants.Directed;
import java.util.List;
import java.util.Optional;

/** Q12: a busy primary gets a slow standby, and then runs out of connections. */
public final class HeldUpClients implements Directed {
  private MonotonicTime now = MonotonicTime.ZERO;
  private CommitWaits waits = CommitWaits.NONE;

  @Override
  public void play() {
    playCommits();
    LoginFailures logins = LoginFailures.NONE;
    for (int attempt = 0; attempt < 3; attempt++) {
      logins = logins.after("53300", now);
      require(!logins.areLasting(now) || attempt == 2, "a brief refusal is no alarm");
      now = now.plus(seconds(2));
    }
    require(logins.areLasting(now), "a lack of connections is reported");
    require(!logins.proveFault(), "a lack of connections causes no switchover");
  }

  private void playCommits() {
    sampleShortWaits(60);
    require(waits.worst().isEmpty(), "a busy server is no alarm");
    for (int second = 0; second <= 5; second++) {
      sample("slow");
    }
    require(waits.worst().equals(Optional.of(seconds(5))), "a long wait is reported");
    for (int second = 0; second < 3; second++) {
      sample("slow too");
      require(waits.worst().isPresent(), "a series of slow commits is one warning");
    }
    sampleShortWaits(2);
    require(waits.worst().isEmpty(), "the warning ends on a server that stays busy");
  }

  private void sampleShortWaits(int count) {
    for (int second = 0; second < count; second++) {
      sample("short " + second);
    }
  }

  private void sample(String key) {
    now = now.plus(seconds(1));
    waits = waits.after(List.of(key), Lsn.ZERO, now);
  }
}
