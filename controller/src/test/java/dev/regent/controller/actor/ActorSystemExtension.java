package dev.regent.controller.actor;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import com.typesafe.config.Config;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** Provides an ActorSystem for each test. Akka's own extension supports only JUnit 4. */
public final class ActorSystemExtension implements AfterEachCallback {
  private final ActorTestKit kit;

  public ActorSystemExtension(Config config) {
    this.kit = ActorTestKit.create("test", config);
  }

  public ActorTestKit kit() {
    return kit;
  }

  @Override
  public void afterEach(ExtensionContext context) {
    kit.shutdownTestKit();
  }
}
