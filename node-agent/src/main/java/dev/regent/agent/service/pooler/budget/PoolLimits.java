package dev.regent.agent.service.pooler.budget;

import dev.regent.protocol.pooler.PoolerPort;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.ToIntBiFunction;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The settings that keep one PgBouncer process within its allowance, which is the number of server
 * connections that it may have in total (see {@link Share#allowance}). PgBouncer limits the
 * connections of a pool, a role and a database, but not their sum. Regent therefore recomputes
 * these settings after each reading of SHOW POOLS. None of them ends a transaction or refuses a
 * client.
 *
 * @param poolSize the connections that a pool may keep
 * @param growthLimit the size up to which a pool may open connections before the next reading
 */
public record PoolLimits(
    int perDatabase, int perRole, int poolSize, int growthLimit, Pressure pressure) {

  private static final String SHORT_TIMEOUT = "0.1";

  /** How hard PgBouncer has to work to free connections. */
  public enum Pressure {
    /** All pools fit at their full size. */
    NONE,

    /** Idle connections are closed, including the last one of a pool. */
    CLOSE_IDLE,

    /** Connections are also closed between transactions, because a busy pool has no idle ones. */
    CLOSE_BUSY
  }

  /**
   * Returns the limits with the largest pool size, up to {@code fullSize}, at which all pools
   * together fit into the allowance.
   */
  public static PoolLimits of(PoolerPort port, List<Pool> pools, int allowance, int fullSize) {
    // Count at least one connection for each pool, because under Pressure.NONE PgBouncer keeps one
    // even for a pool whose clients are idle.
    if (pools.stream().mapToInt(pool -> Math.max(1, pool.demand(fullSize))).sum() <= allowance) {
      return atSize(pools, allowance, fullSize, Pressure.NONE);
    }
    // On the session port, count all existing connections, because a smaller pool size does not
    // take a connection away from a session.
    int size =
        largestSize(
            pools,
            allowance,
            fullSize,
            (pool, tried) ->
                Math.max(port == PoolerPort.SESSION ? pool.servers() : 0, pool.demand(tried)));
    boolean isFull = pools.stream().mapToInt(Pool::servers).sum() >= allowance;
    boolean isUnfair =
        pools.stream()
            .anyMatch(pool -> pool.servers() > size || (pool.waiting() > 0 && pool.servers() == 0));
    return atSize(
        pools, allowance, size, isFull && isUnfair ? Pressure.CLOSE_BUSY : Pressure.CLOSE_IDLE);
  }

  private static PoolLimits atSize(List<Pool> pools, int allowance, int size, Pressure pressure) {
    int growthLimit = growthLimit(pools, allowance, size);
    return new PoolLimits(
        groupLimit(pools, Pool::database, allowance, growthLimit),
        groupLimit(pools, Pool::role, allowance, growthLimit),
        size,
        growthLimit,
        pressure);
  }

  /**
   * Returns the size to which all pools could grow at once without exceeding the allowance, or what
   * a pool with waiting clients needs if that is more. Without this limit, several quiet pools
   * could all grow before the next reading, and together open more connections than are free.
   */
  private static int growthLimit(List<Pool> pools, int allowance, int poolSize) {
    int forAll = largestSize(pools, allowance, poolSize, Pool::afterBurst);
    return pools.stream()
        .filter(pool -> pool.demand(poolSize) > pool.servers())
        .mapToInt(pool -> pool.demand(poolSize))
        .reduce(forAll, Math::max);
  }

  /**
   * Returns the connection limit for each group of pools, where a group is one database or one
   * role. The limit is what the largest group has now, plus the port's free connections. If the
   * limit were the whole allowance, a burst in one group could open that many connections before
   * the next reading, in addition to those of the other groups. A port that is exactly full counts
   * as having one free connection, so that PgBouncer can still look up a password verifier.
   *
   * <p>A new database or role gets the same limit. To keep that limit low, a pool without clients
   * counts with at most {@code growthLimit} connections.
   */
  private static int groupLimit(
      List<Pool> pools, Function<Pool, String> group, int allowance, int growthLimit) {
    ToIntFunction<Pool> counted =
        pool -> pool.clients() > 0 ? pool.servers() : Math.min(pool.servers(), growthLimit);
    int largest =
        pools.stream()
            .collect(Collectors.groupingBy(group, Collectors.summingInt(counted)))
            .values()
            .stream()
            .reduce(0, Math::max);
    int inUse = pools.stream().mapToInt(Pool::servers).sum();
    int free = inUse > allowance ? 0 : Math.max(1, allowance - inUse);
    return Math.min(allowance, largest + free);
  }

  private static int largestSize(
      List<Pool> pools, int allowance, int fullSize, ToIntBiFunction<Pool, Integer> needed) {
    return IntStream.rangeClosed(2, fullSize)
        .takeWhile(size ->
            pools.stream().mapToInt(pool -> needed.applyAsInt(pool, size)).sum() <= allowance)
        .max()
        .orElse(1);
  }

  /**
   * Returns whether these pools would exceed the allowance if all of them grew as far as they may.
   */
  public boolean isOvercommitted(List<Pool> pools, int allowance) {
    return growthLimit > largestSize(pools, allowance, poolSize, Pool::afterBurst);
  }

  /**
   * Returns PgBouncer's settings, with times in seconds.
   *
   * <p>After a failed login, a pool drops its clients until a login succeeds. A {@code
   * min_pool_size} of 1 makes the pool try again by itself.
   *
   * <p>{@code reserve_pool_size} covers the difference between the growth limit and the pool size.
   * It lets a pool keep the connections that it has above the growth limit. It also lets a pool
   * grow slowly while no daemon is running to raise that limit.
   */
  public SortedMap<String, String> settings() {
    return new TreeMap<>(
        Map.of(
            "default_pool_size",
            Integer.toString(growthLimit),
            "reserve_pool_size",
            Integer.toString(poolSize - growthLimit),
            "max_db_connections",
            Integer.toString(perDatabase),
            "max_user_connections",
            Integer.toString(perRole),
            "min_pool_size",
            pressure == Pressure.NONE ? "1" : "0",
            "server_idle_timeout",
            pressure == Pressure.NONE ? "30" : SHORT_TIMEOUT,
            "server_lifetime",
            pressure == Pressure.CLOSE_BUSY ? SHORT_TIMEOUT : "3600"));
  }

  /**
   * Returns the settings for the time before a planned stop of the server. They also close idle
   * connections in advance. Otherwise the backends of those connections would all exit during the
   * pause, while the clients are waiting.
   *
   * <p>The minimum pool size is kept, so that a pool does not lose its last connection and is not
   * in the middle of a new login when the pause begins. PgBouncer would count an interrupted login
   * as failed.
   */
  public SortedMap<String, String> settingsBeforeStop() {
    SortedMap<String, String> settings = settings();
    settings.put("server_idle_timeout", SHORT_TIMEOUT);
    return settings;
  }
}
