package dev.regent.config.settings.local;

/**
 * The container that has a server's programs, while daemon and guard run on the machine.
 *
 * @param program {@code docker}, {@code podman}, or the path of one that takes their arguments
 */
public record ContainerSettings(String program, String name) {}
