package dev.regent.agent.guard.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.agent.guard.process.GuardMain;
import dev.regent.protocol.Session;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.util.List;
import org.junit.jupiter.api.Test;

class GuardClassesTest {
  @Test
  void findsTheJarsOrDirectoriesOfTheGuard() throws IOException {
    for (Class<?> type : List.of(GuardMain.class, Session.class, Test.class)) {
      assertThat(Files.exists(GuardClasses.placeOf(type))).isTrue();
      assertThat(System.getProperty("java.class.path"))
          .contains(GuardClasses.placeOf(type).toString());
    }
  }

  /** This happens to a class from a class-data archive whose build directory no longer exists. */
  @Test
  void findsAClassThatDoesNotKnowWhereItCameFrom() throws Exception {
    Class<?> forgetful = new Forgetful().loadClass(Session.class.getName());
    assertThat(forgetful.getProtectionDomain().getCodeSource().getLocation()).isNull();

    assertThat(GuardClasses.placeOf(forgetful)).isEqualTo(GuardClasses.placeOf(Session.class));
  }

  /** Defines the class itself, without a code source. */
  private static final class Forgetful extends ClassLoader {
    Forgetful() {
      super(Session.class.getClassLoader());
    }

    @Override
    public Class<?> loadClass(String name) throws ClassNotFoundException {
      return name.equals(Session.class.getName()) ? define(name) : super.loadClass(name);
    }

    private Class<?> define(String name) throws ClassNotFoundException {
      try (InputStream file = getResourceAsStream(name.replace('.', '/') + ".class")) {
        byte[] bytes = file.readAllBytes();
        return defineClass(name, bytes, 0, bytes.length);
      } catch (IOException unreadable) {
        throw new ClassNotFoundException(name, unreadable);
      }
    }
  }
}
