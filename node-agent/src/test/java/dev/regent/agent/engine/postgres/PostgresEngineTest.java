package dev.regent.agent.engine.postgres;

import dev.regent.agent.engine.Engine;
import dev.regent.agent.engine.EngineContract;
import dev.regent.agent.engine.postgres.layout.PostgresSettings;
import dev.regent.agent.guard.Guard;
import dev.regent.agent.guard.ServerKind;
import java.io.IOException;
import java.nio.file.Path;

class PostgresEngineTest extends EngineContract {
  @Override
  public ServerKind server() {
    return ServerKind.POSTGRESQL;
  }

  @Override
  public Path programs(Path place) {
    return Programs.chosen();
  }

  @Override
  public Engine open(PostgresSettings settings, Guard guard) throws IOException {
    return PostgresEngine.open(settings, guard, System::nanoTime);
  }
}
