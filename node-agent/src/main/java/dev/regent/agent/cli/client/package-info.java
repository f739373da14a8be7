/** The client of the nodes' HTTP API: addresses, credentials, requests and JSON. */
@NullMarked
package dev.regent.agent.cli.client;

import org.jspecify.annotations.NullMarked;
