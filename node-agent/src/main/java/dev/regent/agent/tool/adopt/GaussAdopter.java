package dev.regent.agent.tool.adopt;

import dev.regent.agent.engine.opengauss.GaussAdoption;
import dev.regent.agent.guard.GuardFiles;
import dev.regent.config.settings.DatabaseSettings;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Takes over an openGauss server. The server's own files stay unchanged until {@code regent
 * resume}.
 */
record GaussAdopter(GaussAdoption server, GuardFiles guard, DatabaseSettings database)
    implements Takeover {
  @Override
  public List<Finding> survey() throws IOException {
    List<Finding> findings = new ArrayList<>();
    findings.add(Finding.found("openGauss; " + server.state()));
    findings.add(
        Finding.changes(
            "after regent resume, Regent manages replconninfo and the synchronous settings,"
                + " and a standby is restarted"));
    findings.add(
        Finding.warning(
                "Regent was tested with a stand-in for openGauss, never with openGauss itself")
            .endedBy("try it on a copy first, see docs/moving/opengauss.md"));
    if (database.witnessWal().isPresent()) {
      findings.add(
          Finding.obstacle("the default mode needs WAL on the witness, which openGauss cannot have")
              .endedBy(
                  "set mode = availability in cluster.conf to let the primary continue alone, or"
                      + " witness-wal = no to let commits wait for the standby"));
    }
    database.lackOfReserve().map(Finding::warning).ifPresent(findings::add);
    server.obstacles().stream().map(Finding::obstacle).forEach(findings::add);
    findings.addAll(Adopter.managers(guard));
    return findings;
  }

  @Override
  public void adopt() throws IOException {
    guard.storePaused(true);
    server.own();
  }

  /**
   * Never reports a refused login, because {@link #survey} has already tested the agent's login.
   */
  @Override
  public Optional<String> refusal() {
    return Optional.empty();
  }
}
