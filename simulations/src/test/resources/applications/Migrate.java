import java.nio.file.Files;
import java.nio.file.Path;
import liquibase.command.CommandScope;
import org.flywaydb.core.Flyway;

/** Migrates a database with the default settings of a tool. The arguments are its name and URL. */
final class Migrate {
  private Migrate() {}

  static void main(String[] arguments) throws Exception {
    String tool = arguments[0];
    Path file = Files.createDirectories(Path.of(tool)).resolve("V1__first.sql");
    Files.writeString(file, "CREATE TABLE by_%s AS SELECT 1 AS id;".formatted(tool));
    if (tool.equals("flyway")) {
      Flyway.configure()
          .dataSource(arguments[1], null, null)
          .schemas(tool)
          .locations("filesystem:" + tool)
          .load()
          .migrate();
    } else {
      new CommandScope("update")
          .addArgumentValue("url", arguments[1])
          .addArgumentValue("changelogFile", file.toString())
          .execute();
    }
  }
}
