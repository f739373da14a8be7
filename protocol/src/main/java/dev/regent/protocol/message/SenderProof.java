package dev.regent.protocol.message;

/**
 * Proves to the receiver which node has opened a connection (W4).
 *
 * @param publicKey the sender's public node key, in base64
 * @param signature the names of the sender and the receiver, signed with that node key
 */
public record SenderProof(String publicKey, String signature) {}
