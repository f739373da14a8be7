package dev.regent.protocol;

/**
 * By which a command is known when it is given again. Every entry carries several, so both parts
 * are short digests.
 *
 * @param name of the key that the client chose
 * @param request of what came with it
 */
public record IdempotencyKey(String name, String request) {}
