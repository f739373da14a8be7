package dev.regent.config.settings.local;

/**
 * The container with a server's binaries. The daemon and the guard run on the host.
 *
 * @param program {@code docker}, {@code podman}, or the path of a program that takes the same
 *     arguments
 */
public record ContainerSettings(String program, String name) {}
