package dev.regent.agent.engine.postgres.backup;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.util.Map;
import java.util.TreeMap;

/** Reads which tablespaces a backup has. */
public final class BackupTablespaces {
  private BackupTablespaces() {}

  /** Returns the OID of each tablespace, by name. */
  public static Map<String, String> of(PgBackRest tool, Backup backup)
      throws BackupFailed, IOException {
    String json = tool.text(tool.command("info", "--output=json", "--set=" + backup.label()));
    Map<String, String> oids = new TreeMap<>();
    for (JsonNode tablespace : new ObjectMapper().readTree(json).findPath("tablespace")) {
      oids.put(tablespace.path("name").asText(), tablespace.path("oid").asText());
    }
    return oids;
  }
}
