package dev.regent.agent.postgres;

import dev.regent.agent.os.PostgresFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * The pg_hba.conf that the server reads, in the run directory. Jobs open and close it; {@link
 * UserRules} brings changes of the users' rules in. Neither waits for more than a write of the
 * other.
 */
final class AccessFile {
  private final Layout layout;
  private final PostgresFiles files;
  private final HostAddresses addresses;

  AccessFile(Layout layout, PostgresFiles files, HostAddresses addresses) {
    this.layout = layout;
    this.files = files;
    this.addresses = addresses;
  }

  /** Returns whether it was not closed, or not in the same way. */
  synchronized boolean close() throws IOException {
    return files.replaceIfDifferent(layout.hba(), Hba.closed(addresses.all()));
  }

  synchronized boolean open(HbaRules users) throws IOException {
    return files.replaceIfDifferent(layout.hba(), Hba.open(addresses.all(), users));
  }

  /** Admits clients by the best rules that there are. */
  boolean open() throws IOException {
    return open(toOpenWith().getFirst());
  }

  /** The last that the server took, then those that are written now; at least one. */
  List<HbaRules> toOpenWith() throws IOException {
    return kept().areNone() ? List.of(written()) : List.of(kept(), written());
  }

  /** The whole database's, if there are any; else this node's own as they are now. */
  HbaRules written() throws IOException {
    Path shared = layout.sharedRules();
    return HbaRules.read(
        files, files.isRegularFile(shared) ? shared : layout.userRules(), Versions.of(layout));
  }

  private HbaRules kept() throws IOException {
    return HbaRules.read(files, layout.keptUserRules(), Versions.of(layout));
  }

  boolean keeps(HbaRules rules) throws IOException {
    return kept().saysTheSameAs(rules);
  }

  void keep(HbaRules good) throws IOException {
    String why = "# The last rules of pg_hba.conf that PostgreSQL took; Regent writes them here.\n";
    files.writeIfDifferent(layout.keptUserRules(), why + good.text());
  }

  String text() throws IOException {
    return files.read(layout.hba()).orElse("");
  }

  boolean isOpen() {
    try {
      return files.read(layout.hba()).filter(Hba::isOpen).isPresent();
    } catch (IOException unreadable) {
      return false;
    }
  }

  /** A text that lies there to be judged, and what it took the place of. */
  record Offer(String text, String before) {}

  /**
   * A closed server stays closed, whoever reloads it meanwhile; an open one takes all of these
   * rules or none.
   */
  synchronized Offer offer(HbaRules users) throws IOException {
    String before = text();
    String text =
        Hba.isOpen(before)
            ? Hba.open(addresses.all(), users)
            : Hba.closedToCheck(addresses.all(), users);
    files.replaceIfDifferent(layout.hba(), text);
    return new Offer(text, before);
  }

  /**
   * Lets a user of this machine in by the unix socket, under the role of the same name, until it is
   * taken back.
   */
  synchronized Offer admitOwner(String osUser) throws IOException {
    String before = text();
    String text = Hba.admitting(osUser, before);
    files.replaceIfDifferent(layout.hba(), text);
    return new Offer(text, before);
  }

  /** Unless a job has written another one. */
  synchronized void takeBack(Offer offer) throws IOException {
    if (text().equals(offer.text())) {
      files.replaceIfDifferent(layout.hba(), offer.before());
    }
  }

  /** Brings in new rules and addresses; returns whether there were any. */
  synchronized boolean refresh() throws IOException {
    if (!isOpen()) {
      return close();
    }
    HbaRules kept = kept();
    return !kept.areNone() && open(kept);
  }
}
