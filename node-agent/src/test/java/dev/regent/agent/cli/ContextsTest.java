package dev.regent.agent.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ContextsTest {
  @AutoClose
  private final ScriptedNode node =
      new ScriptedNode().withOrders(Bodies.serving("a", "3.17", "2.9"));

  @TempDir Path home;

  @Test
  void aCellIsAskedByItsName() throws IOException {
    assertThat(run(two(), "status", "--cell", "shop").out()).startsWith("orders: a is primary");
    assertThat(run(two(), "status", "--cell", "shpo").err()).contains("there are [old, shop]");
  }

  @Test
  void aDeadCellHidesNoOther() throws IOException {
    Cli.Run run = run(two(), "cells");

    assertThat(run.code()).isEqualTo(ExitCodes.NO_ANSWER);
    assertThat(run.out())
        .isEqualTo(
            """
            CELL  DATABASE  PHASE      PRIMARY  REDUNDANT
            old   -         no answer  -        -
            shop  orders    primary    a        yes
            """);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"", "shop {", "shop = 1", "shop { uri = x }", "shop { url = x, config = y }"})
  void aWrongFileIsNamed(String text) throws IOException {
    Cli.Run run = run(text, "status", "--cell", "shop");

    assertThat(run.code()).isEqualTo(ExitCodes.USAGE);
    assertThat(run.err()).contains("cells.conf");
  }

  private String two() {
    return "\ufeffshop.url = \"%s\"\r\nold.url = \"%s\""
        .formatted(node.url(), ScriptedNode.deadUrl());
  }

  private Cli.Run run(String cells, String... words) throws IOException {
    Files.writeString(
        Files.createDirectories(home.resolve(".config/regent")).resolve("cells.conf"), cells);
    return Cli.run(Map.of("HOME", home.toString()), home, words);
  }
}
