package dev.regent.agent.engine.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.sql.SQLException;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Other tests rely on the fingerprint to notice damage, so this one damages the database. */
@Tag("process")
class RealisticDatabaseTest {
  /** Each statement is followed by the start of the line that it must change, and no other does. */
  private static final String CHANGES =
      """
      ALTER ROLE shop_app PASSWORD NULL -> role|shop_app
      ALTER ROLE analyst SUPERUSER -> role|analyst
      REVOKE ADMIN OPTION FOR readers FROM shop_owner -> member|shop_owner
      ALTER ROLE analyst IN DATABASE shop RESET work_mem -> setting|shop|analyst
      ALTER DATABASE shop SET timezone = 'UTC' -> setting|shop|-
      GRANT CREATE ON TABLESPACE cold TO readers -> tablespace|cold
      GRANT CONNECT ON DATABASE "Old Books" TO PUBLIC -> database|Old Books
      REVOKE USAGE ON SCHEMA sales FROM readers -> shop|schema|sales
      DROP EXTENSION pg_stat_statements -> shop|extension|pg_stat_statements
      ALTER TABLE tenants.t1 OWNER TO analyst -> shop|relation|tenants.t1|
      GRANT SELECT ON tenants.t2 TO analyst -> shop|relation|tenants.t2|
      ALTER TABLE tenants.t3 SET TABLESPACE cold -> shop|relation|tenants.t3|
      ALTER TABLE orders DETACH PARTITION orders_2024 -> shop|parent|sales.orders_2024|
      REVOKE SELECT (id) ON customers FROM readers -> shop|column|sales.customers|1|
      ALTER TABLE customers ALTER name DROP NOT NULL -> shop|column|sales.customers|2|
      DROP INDEX customers_folded -> shop|index|CREATE UNIQUE INDEX customers_folded
      ALTER DOMAIN price DROP CONSTRAINT price_check -> shop|constraint|-|sales.price
      CREATE OR REPLACE VIEW open_orders AS SELECT id, customer FROM orders -> shop|rule
      ALTER TABLE customers DISABLE TRIGGER count_change -> shop|trigger
      ALTER POLICY domestic ON customers USING (true) -> shop|policy
      CREATE PUBLICATION feed FOR TABLE customers -> shop|publication
      ALTER SEQUENCE customers_id_seq CYCLE -> shop|sequence
      ALTER FUNCTION folded SECURITY DEFINER -> shop|function
      ALTER TYPE state ADD VALUE 'lost' -> shop|type
      ALTER DEFAULT PRIVILEGES GRANT SELECT ON TABLES TO readers -> shop|default grants
      COMMENT ON COLUMN customers.born IS NULL -> shop|comment
      SELECT lo_put(9001, 30000, 'changed') -> shop|large object
      SELECT setval('orders_id_seq', 1) -> shop|contents|sales.orders_id_seq
      UPDATE measurements SET value = value::text::float8 -> shop|contents|sales.measurements
      INSERT INTO audit TABLE audit -> shop|contents|sales.audit
      REFRESH MATERIALIZED VIEW revenue -> shop|contents|sales.revenue
      CREATE DATABASE "it's a=\\" -> it's a=\\|schema|public
      """;

  @Test
  void theFingerprintNoticesEachKindOfChangeAndNothingElse() throws IOException, SQLException {
    try (TestCluster cluster = new TestCluster("a");
        TestVolumes volumes = new TestVolumes()) {
      cluster.get(0).becomeFirstPrimary();
      RealisticDatabase database = RealisticDatabase.on(cluster.get(0));
      database.build("tablespace=" + volumes.mount(cluster.root.resolve("cold")));
      Set<String> before = database.fingerprint("changing=rows");

      database.run(
          """
          INSERT INTO rows VALUES (1);
          ALTER ROLE regent SET intervalstyle = iso_8601;
          ALTER ROLE regent SET timezone = 'Asia/Tokyo';
          \\connect shop
          UPDATE orders SET net = net WHERE id < 10;
          TRUNCATE carts;
          """);
      assertThat(database.changesSince(before, "changing=rows")).isEmpty();

      database.run("\\connect shop\n" + CHANGES.replaceAll(" -> .*", ";"));
      List<String> changed = database.changesSince(before, "changing=rows");
      assertThat(CHANGES.lines())
          .filteredOn(change ->
              changed.stream().noneMatch(line -> line.startsWith(change.split(" -> ", 2)[1], 2)))
          .as("the changes that went unnoticed")
          .isEmpty();
    }
  }
}
