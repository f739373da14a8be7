package dev.regent.controller.http.security;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.config.settings.AccessRole;
import dev.regent.config.settings.AccessToken;
import dev.regent.controller.http.request.Caller;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class LoginLinksTest {
  private final AtomicLong nanos = new AtomicLong();
  private final LoginLinks links = new LoginLinks(nanos::get);
  private Caller issuer =
      new Caller(Optional.of(AccessRole.OPERATOR), Optional.of("the token of ann"));

  private String session(AccessRole role) {
    return AccessToken.digest(links.redeem(links.issue(() -> issuer, role)).orElseThrow());
  }

  @Test
  void aCodeWorksOnceAndOnlyForAShortTime() {
    String first = links.issue(() -> issuer, AccessRole.READER);
    String second = links.issue(() -> issuer, AccessRole.READER);

    assertThat(links.caller(AccessToken.digest(first))).isEmpty();
    assertThat(links.redeem(first)).isPresent();
    assertThat(links.redeem(first)).isEmpty();
    nanos.addAndGet(LoginLinks.LINK_LIFETIME.toNanos());
    assertThat(links.redeem(second)).isEmpty();
  }

  @Test
  void aSessionNeverHasMoreRightsThanItsIssuer() {
    String session = session(AccessRole.ADMIN);
    assertThat(links.caller(session).flatMap(Caller::role)).contains(AccessRole.OPERATOR);

    issuer = Caller.NOBODY;

    assertThat(links.caller(session)).isEmpty();
  }

  @Test
  void aSessionExpires() {
    String session = session(AccessRole.READER);
    assertThat(links.caller(session).flatMap(Caller::role)).contains(AccessRole.READER);

    nanos.addAndGet(LoginLinks.SESSION_LIFETIME.toNanos());

    assertThat(links.caller(session)).isEmpty();
  }

  @Test
  void aReaderEndsOnlyItsOwnSessionsAndLinks() {
    Caller other = new Caller(Optional.of(AccessRole.READER), Optional.of("the token of rita"));
    Caller reader = new Caller(Optional.of(AccessRole.READER), Optional.of("the token of rob"));
    List<String> sessions =
        Stream.generate(() -> session(AccessRole.READER)).limit(200).collect(Collectors.toList());
    sessions.add(
        AccessToken.digest(
            links.redeem(links.issue(() -> other, AccessRole.READER)).orElseThrow()));
    String link = links.issue(() -> issuer, AccessRole.OPERATOR);
    String firstOwn = links.issue(() -> reader, AccessRole.READER);

    for (int count = 0; count < 300; count++) {
      links.issue(() -> reader, AccessRole.ADMIN);
      assertThat(links.redeem(links.issue(() -> reader, AccessRole.ADMIN))).isPresent();
    }

    assertThat(sessions).allMatch(session -> links.caller(session).isPresent());
    assertThat(links.redeem(link)).isPresent();
    assertThat(links.redeem(firstOwn)).isEmpty();
  }
}
