package dev.regent.config.settings;

import java.util.List;

/**
 * A database that has a second cell at another site.
 *
 * @param number of this site, 1 or 2
 * @param otherNodes the data nodes there
 */
public record SiteSettings(int number, List<DataNodeSettings> otherNodes) {}
