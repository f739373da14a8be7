package dev.regent.agent.postgres.hba;

import dev.regent.agent.os.PostgresFiles;
import dev.regent.agent.postgres.auth.HbaReloader;
import dev.regent.agent.postgres.layout.Layout;
import dev.regent.agent.postgres.layout.Versions;
import java.io.IOException;
import java.nio.file.Path;

/**
 * The pg_hba.conf that the server reads, in the run directory. Jobs open and close it; {@link
 * HbaReloader} brings changes of the users' rules in. Neither waits for more than a write of the
 * other.
 */
public final class HbaFile {
  private final Layout layout;
  private final PostgresFiles files;
  private final HostAddresses addresses;

  public HbaFile(Layout layout, PostgresFiles files, HostAddresses addresses) {
    this.layout = layout;
    this.files = files;
    this.addresses = addresses;
  }

  /** Returns whether it was not closed, or not in the same way. */
  public synchronized boolean close() throws IOException {
    return files.replaceIfDifferent(layout.hba(), HbaText.closed(addresses.all()));
  }

  public synchronized boolean open(HbaRules users) throws IOException {
    return files.replaceIfDifferent(layout.hba(), openText(users));
  }

  private String openText(HbaRules users) {
    return HbaText.prepend(
        HbaText.rejecting(addresses.excluded()),
        files.exists(layout.poolerMarker())
            ? HbaText.openToPoolers(addresses.all(), users)
            : HbaText.open(addresses.all(), users));
  }

  /** Returns whether the file has no rule that admits an excluded node (K6). */
  public boolean rejectsExcluded() throws IOException {
    String text = text();
    return HbaText.isOpen(text)
        ? text.contains(HbaText.rejecting(addresses.excluded()))
        : text.startsWith(HbaText.closed(addresses.all()));
  }

  /** Admits clients by the best rules that there are. */
  public boolean open() throws IOException {
    return open(toOpenWith());
  }

  /** Returns the last rules that the server accepted, or else those that are written now. */
  public HbaRules toOpenWith() throws IOException {
    HbaRules kept = kept();
    return kept.areNone() ? written() : kept;
  }

  /** Returns the file with the cluster's rules if there is one, and otherwise this node's own. */
  public Path source() {
    return files.isRegularFile(layout.sharedRules()) ? layout.sharedRules() : layout.userRules();
  }

  public HbaRules written() throws IOException {
    return HbaRules.read(files, source(), Versions.of(layout));
  }

  private HbaRules kept() throws IOException {
    return HbaRules.read(files, layout.keptUserRules(), Versions.of(layout));
  }

  public boolean keeps(HbaRules rules) throws IOException {
    return kept().saysTheSameAs(rules);
  }

  public void keep(HbaRules good) throws IOException {
    String why = "# The last rules of pg_hba.conf that PostgreSQL took; Regent writes them here.\n";
    files.writeIfDifferent(layout.keptUserRules(), why + good.text());
  }

  public String text() throws IOException {
    return files.read(layout.hba()).orElse("");
  }

  /** Returns whether the file has the rules for the managed poolers. */
  public boolean admitsPoolers() throws IOException {
    return text().contains(HbaText.APPLICATION_MACHINES);
  }

  public boolean isOpen() {
    try {
      return files.read(layout.hba()).filter(HbaText::isOpen).isPresent();
    } catch (IOException unreadable) {
      return false;
    }
  }

  /** A text that lies there to be judged, and what it took the place of. */
  public record Offer(String text, String before) {}

  /**
   * A closed server stays closed, whoever reloads it meanwhile; an open one takes all of these
   * rules or none.
   */
  public synchronized Offer offer(HbaRules users) throws IOException {
    String before = text();
    String text =
        HbaText.isOpen(before) ? openText(users) : HbaText.closedToCheck(addresses.all(), users);
    files.replaceIfDifferent(layout.hba(), text);
    return new Offer(text, before);
  }

  /**
   * Lets a user of this machine in by the unix socket, under the role of the same name, until it is
   * taken back.
   */
  public synchronized Offer admitOwner(String osUser) throws IOException {
    String before = text();
    String text = HbaText.admitting(osUser, before);
    files.replaceIfDifferent(layout.hba(), text);
    return new Offer(text, before);
  }

  /** Unless a job has written another one. */
  public synchronized void takeBack(Offer offer) throws IOException {
    if (text().equals(offer.text())) {
      files.replaceIfDifferent(layout.hba(), offer.before());
    }
  }

  /** Brings in new rules and addresses; returns whether there were any. */
  public synchronized boolean refresh() throws IOException {
    if (!isOpen()) {
      return close();
    }
    HbaRules kept = kept();
    return !kept.areNone() && open(kept);
  }
}
