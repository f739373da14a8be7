/**
 * Sends notifications of problems and failovers to webhooks and to the operator's notification
 * program.
 */
@NullMarked
package dev.regent.agent.service.notify;

import org.jspecify.annotations.NullMarked;
