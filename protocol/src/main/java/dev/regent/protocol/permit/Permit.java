package dev.regent.protocol.permit;

import dev.regent.protocol.Endpoint;

/**
 * Lets the holder's guard renew one voter's lease grant by UDP, without the daemon.
 *
 * @param keeper the IP address and the UDP port of that voter's keeper
 */
public record Permit(PermitKey key, Endpoint keeper) {}
