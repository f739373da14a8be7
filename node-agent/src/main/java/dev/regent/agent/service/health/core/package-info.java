/** The pure rules for disk space, damaged pages, logins and protective switchovers. */
@NullMarked
package dev.regent.agent.service.health.core;

import org.jspecify.annotations.NullMarked;
