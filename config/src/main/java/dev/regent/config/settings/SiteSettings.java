package dev.regent.config.settings;

import java.util.List;

/**
 * The settings of a database that has a second cluster at another site.
 *
 * @param number the number of this site, 1 or 2
 * @param otherNodes the data nodes of the other site
 */
public record SiteSettings(int number, List<DataNodeSettings> otherNodes) {}
