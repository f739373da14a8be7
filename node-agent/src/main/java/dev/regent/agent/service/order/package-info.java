/**
 * Signs orders on a data node, and keeps those that the node has accepted (W3). An order is a
 * setting that needs a data node's signature, such as the replication mode or the webhooks.
 */
@NullMarked
package dev.regent.agent.service.order;

import org.jspecify.annotations.NullMarked;
