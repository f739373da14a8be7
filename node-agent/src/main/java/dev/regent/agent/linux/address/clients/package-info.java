/**
 * Tells the other data nodes which clients use a virtual address, and ends those clients'
 * connections when the address moves here (E2).
 */
@NullMarked
package dev.regent.agent.linux.address.clients;

import org.jspecify.annotations.NullMarked;
