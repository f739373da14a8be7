package dev.regent.config.trust;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.config.settings.AccessRole;
import dev.regent.config.settings.AccessToken;
import dev.regent.config.settings.DataNodeSettings;
import dev.regent.config.settings.NodeRole;
import dev.regent.config.settings.NodeSettings;
import dev.regent.protocol.DatabaseName;
import dev.regent.protocol.Endpoint;
import dev.regent.protocol.KeyDigest;
import dev.regent.protocol.NodeId;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;

class TrustListTest {
  private static final NodeId B = new NodeId("b");

  private static TrustEntry entry(Random random) {
    KeyDigest key = new KeyDigest(Integer.toString(random.nextInt(3)).repeat(64));
    Optional<String> sometimes = Optional.of("2001:db8::2").filter(_ -> random.nextBoolean());
    List<TrustEntry> all =
        List.of(
            new TrustEntry.Revocation(key),
            new TrustEntry.Removal(B, random.nextBoolean()),
            new TrustEntry.Keys(B, key, sometimes.map(_ -> key), 7),
            new TrustEntry.Credential(
                "ann",
                new AccessToken(AccessRole.ADMIN, key.hex(), sometimes.map(_ -> Instant.EPOCH)),
                random.nextBoolean()),
            new TrustEntry.Machine(
                new NodeSettings(B, NodeRole.DATA, "b.example", 1, 2, 3, Optional.empty()),
                new DatabaseName("orders"),
                sometimes.map(host -> new DataNodeSettings(B, new Endpoint(host, 4), 5)),
                true,
                sometimes.stream().toList()),
            new TrustEntry.Rotation(
                random.nextInt(2),
                List.of(RotationStage.values()).get(random.nextInt(5)),
                sometimes.orElse(""),
                Instant.EPOCH),
            new TrustEntry.Unknown(List.of("future", "x", key.hex())));
    return all.get(random.nextInt(all.size()));
  }

  private static TrustList list(Random random) {
    TrustList list = TrustList.EMPTY;
    for (int count = random.nextInt(12); count > 0; count--) {
      list = list.with(List.of(entry(random)), Instant.ofEpochMilli(random.nextInt(5)));
    }
    return list;
  }

  @Test
  void listsMergeToTheSameResultInAnyOrderAndSurviveStorage() {
    Random random = new Random(61);
    for (int round = 0; round < 500; round++) {
      TrustList one = list(random);
      TrustList two = list(random);
      TrustList three = list(random);
      TrustList all = one.merge(two).merge(three);

      assertThat(three.merge(one).merge(two)).isEqualTo(all);
      assertThat(all.includes(one)).isTrue();
      assertThat(TrustList.parse(all.text())).contains(all);
      assertThat(TrustList.parse(all.text().substring(0, random.nextInt(all.text().length()))))
          .isEmpty();
    }
  }

  @Test
  void aChangeCountsEvenIfTheClockHasGoneBack() {
    TrustList list =
        TrustList.EMPTY.with(List.of(new TrustEntry.Removal(B, false)), Instant.ofEpochSecond(100));

    assertThat(list.with(List.of(new TrustEntry.Removal(B, true)), Instant.EPOCH).isRemoved(B))
        .isTrue();
  }

  @Test
  void aRotationNeverGoesBack() {
    var done = new TrustEntry.Rotation(1, RotationStage.DONE, "x", Instant.EPOCH);

    assertThat(
            TrustList.EMPTY
                .with(List.of(done), Instant.EPOCH)
                .with(List.of(done.at(RotationStage.SHARING)), Instant.EPOCH)
                .rotation())
        .contains(done);
  }
}
