package dev.regent.files;

/** Whether a write waits for the disk. */
public enum Durability {
  /**
   * When the write returns, the content, the file's name and every directory that the write created
   * are on disk.
   */
  DURABLE,

  /**
   * The write does not wait for the disk. Readers still see the whole old or the whole new content,
   * but after a power failure the file may be old, empty or missing.
   */
  UNSYNCED
}
