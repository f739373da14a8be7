package dev.regent.protocol.text;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The messages are those of PostgreSQL's translations. */
class TranslatedLogTest {
  private static final String PREFIX = "2027-01-04 10:00:00.000 UTC [77] ";
  private static final String NEXT = "\n" + PREFIX + "LOG:  selected new timeline ID: 2\n";

  @ParameterizedTest
  @ValueSource(
      strings = {
        "ANWEISUNG:  CREATE USER MAPPING FOR hush SERVER s\n\tOPTIONS (a 'hush')",
        "INSTRUCTION :  select hush",
        "语句:  select hush",
        "SORGU:select 'hush'",
        "LOG:  Anweisung: select hush from the_table\n\twhere hush",
        "LOG:  Parameter »app.jwt« auf »hush« gesetzt",
        "LOG:  il parametro \"app.jwt\" modificato a \"echo \"to the\" hush\"",
        "DETAIL:  Der fehlgeschlagene Archivbefehl war: copy to the hush",
        "DETALLE:  La orden fallida era: «upload hush»",
        "詳細:  失敗したアーカイブコマンドは次のとおりです: upload hush",
        "ERROR:  コマンド\"upload hush\"を実行できませんでした",
        "FEHLER:  ungültiger Wert für Parameter »app.jwt«: »hush«",
        "ERREUR:  n'a pas pu exécuter la commande « upload hush » : erreur"
      })
  void aValueIsHiddenInEveryLanguage(String entry) {
    assertThat(Secrets.hide(PREFIX + entry + NEXT)).doesNotContain("hush").endsWith("***" + NEXT);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "LOG:  checkpoint starting: time",
        "LOG:  could not bind IPv4 address \"127.0.0.1\": Address already in use",
        "ERROR:  relation \"a b\" does not exist",
        "LOG:  Datenbanksystem ist bereit, um Verbindungen anzunehmen",
        "FATAL:  konnte Datei »global/pg_control« nicht öffnen: Keine Berechtigung",
        "FATAL:  n'a pas pu ouvrir le fichier « global/1262 » : Permission non accordée"
      })
  void englishEntriesAndHarmlessErrorsStayWhole(String entry) {
    assertThat(Secrets.hide(PREFIX + entry + NEXT)).isEqualTo(PREFIX + entry + NEXT);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "LOG:  could not execute command \"upload hush\"",
        "FATAL:  data directory \"/srv/the hush\"",
        "ATAL:  could not access file \"hush\"",
        "LOG:  stat",
        "LOG:  konnte Datei »hush« nicht öffnen"
      })
  void theOperatingSystemsReasonStays(String entry) {
    String reason = ": No such file or directory" + NEXT;
    String shown = Secrets.hide(PREFIX + entry + reason);

    assertThat(shown).doesNotContain("hush").endsWith(reason).isEqualTo(Secrets.hide(shown));
  }
}
