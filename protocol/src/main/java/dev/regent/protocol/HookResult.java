package dev.regent.protocol;

/**
 * How a program of the operator's ended.
 *
 * @param node where it ran
 * @param hook its key in the configuration, as {@code pre-promote}
 * @param outcome one sentence, without the program's output, which may hold secrets
 */
public record HookResult(NodeId node, String hook, boolean succeeded, String outcome) {}
