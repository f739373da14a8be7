package dev.regent.protocol.message;

/**
 * Shows the receiver which node's key is behind a connection (W4).
 *
 * @param publicKey the sender's node key, in base64
 * @param signature of the names of the sender and the receiver, by that key
 */
public record SenderProof(String publicKey, String signature) {}
