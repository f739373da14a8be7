package dev.regent.agent.guard.process;

import dev.regent.agent.linux.process.Libc;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;

/** A thread that runs tasks in order and never ends. It keeps slow work off the guard's loop. */
final class Worker {
  private final BlockingQueue<Runnable> tasks = new LinkedBlockingQueue<>();

  Worker(String name) {
    Thread thread = new Thread(this::work, name);
    thread.setDaemon(true);
    thread.start();
  }

  void begin(Runnable task) {
    tasks.add(task);
  }

  /** Returns a worker with a raised scheduling priority, if the process is permitted to set one. */
  static Worker urgent(String name) {
    Worker worker = new Worker(name);
    worker.begin(Libc::hurry);
    return worker;
  }

  private void work() {
    while (true) {
      try {
        tasks.take().run();
      } catch (InterruptedException never) {
        return;
      }
    }
  }
}
