package dev.regent.simulation.clients;

import com.sun.tools.attach.AgentInitializationException;
import com.sun.tools.attach.AgentLoadException;
import com.sun.tools.attach.AttachNotSupportedException;
import com.sun.tools.attach.VirtualMachine;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.Queue;
import java.util.jar.Attributes;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;

/** A Java agent that fills the heap of a running daemon. */
public final class MemoryLeak {
  private static final Queue<byte[]> LEAKED = new ArrayDeque<>();

  private MemoryLeak() {}

  public static void agentmain(String arguments) {
    while (LEAKED.size() < Integer.MAX_VALUE) {
      LEAKED.add(new byte[1024]);
    }
  }

  /** Returns when that process has run out of memory. */
  static void startIn(long pid)
      throws IOException, AttachNotSupportedException, AgentInitializationException {
    Path jar = Files.createTempFile(Path.of("/proc", "" + pid, "root", "tmp"), "leak", ".jar");
    pack(jar);
    try {
      VirtualMachine.attach("" + pid).loadAgent("/tmp/" + jar.getFileName());
    } catch (IOException | AgentLoadException exited) {
      // A process that has exited cannot answer.
    }
  }

  private static void pack(Path jar) throws IOException {
    Manifest manifest = new Manifest();
    manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
    manifest.getMainAttributes().putValue("Agent-Class", MemoryLeak.class.getName());
    try (JarOutputStream out = new JarOutputStream(Files.newOutputStream(jar), manifest);
        InputStream code = MemoryLeak.class.getResourceAsStream("MemoryLeak.class")) {
      out.putNextEntry(new JarEntry(MemoryLeak.class.getName().replace('.', '/') + ".class"));
      Objects.requireNonNull(code).transferTo(out);
    }
  }
}
