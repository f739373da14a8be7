/** What a cluster knows about its second site. */
@NullMarked
package dev.regent.protocol.site;

import org.jspecify.annotations.NullMarked;
