/** How a data node signs orders, and keeps those that it has accepted (W3). */
@NullMarked
package dev.regent.agent.service.order;

import org.jspecify.annotations.NullMarked;
