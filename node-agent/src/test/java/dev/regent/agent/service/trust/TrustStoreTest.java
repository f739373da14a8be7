package dev.regent.agent.service.trust;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.regent.agent.HostileInput;
import dev.regent.config.load.ConfigLoader;
import dev.regent.config.load.LoadResult;
import dev.regent.config.settings.AccessRole;
import dev.regent.config.settings.AccessToken;
import dev.regent.config.settings.ClusterSettings;
import dev.regent.config.settings.NodeRole;
import dev.regent.config.settings.NodeSettings;
import dev.regent.config.trust.TrustEntry;
import dev.regent.config.trust.TrustList;
import dev.regent.config.trust.TrustOverlay;
import dev.regent.controller.http.security.NodeJson;
import dev.regent.controller.tls.KeyMaker;
import dev.regent.controller.tls.MemberKey;
import dev.regent.protocol.DatabaseName;
import dev.regent.protocol.KeyDigest;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.command.Command;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeoutException;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a node accepts from data nodes, from a stolen witness and from a removed machine. */
class TrustStoreTest {
  private static final NodeId A = new NodeId("a");
  private static final NodeId B = new NodeId("b");
  private static final NodeId W = new NodeId("w");
  private static final DatabaseName ORDERS = new DatabaseName("orders");
  private static final TrustEntry EVE =
      new TrustEntry.Credential("eve", new AccessToken(AccessRole.ADMIN, "e".repeat(64)), false);
  private static final String FILE =
      """
      regent.self = w
      regent.cluster {
        name = shop
        nodes = [
          { name = a, role = data, host = 10.0.0.1 }
          { name = b, role = data, host = 10.0.0.2 }
          { name = w, role = witness, host = 10.0.0.3 }
        ]
        databases = [{ name = orders, voters = [a, b, w], data-nodes = [{node = a}, {node = b}] }]
        security { keys { a = "%s", b = "%s", w = "%s" }, tokens { ann = "admin %s" } }
      }
      """;

  @TempDir static Path keys;
  @TempDir Path directory;
  private ClusterSettings file;
  private TrustStore a;

  private static synchronized MemberKey key(String name) throws IOException {
    KeyMaker.make(keys.resolve(name), new NodeId(name));
    return MemberKey.read(keys.resolve(name));
  }

  @BeforeEach
  void start() throws IOException {
    configure(FILE);
    a = open(A);
  }

  private void configure(String text) throws IOException {
    Path node =
        Files.writeString(
            directory.resolve("node.conf"),
            text.formatted(
                key("a").digest(), key("b").digest(), key("w").digest(), "1".repeat(64)));
    file = ((LoadResult.Loaded) ConfigLoader.loadWithoutTrustList(node)).cluster();
  }

  private TrustStore open(NodeId node) throws IOException {
    return new TrustStore(directory.resolve(node.name()), node, () -> file);
  }

  private TrustList listWith(TrustEntry... entries) {
    return a.list().with(List.of(entries), Instant.now());
  }

  private void replaceB() throws Exception {
    var machine =
        new InvitedMachine(
            ORDERS,
            B,
            NodeRole.DATA,
            "10.0.0.9",
            key("new").digest(),
            true,
            Optional.of(key("b").digest()));
    TrustEntry endorsement = SignedList.endorse(machine.key(), key("a"));
    a.change(() -> machine.entries(new TrustOverlay(file, a.list(), A)));
    a.change(() -> List.of(endorsement));
  }

  @Test
  void aListIsNotParsedUnlessItsSignatureHolds() throws IOException {
    List<TrustEntry> many =
        IntStream.range(0, 5000)
            .<TrustEntry>mapToObj(one -> new TrustEntry.Removal(new NodeId("n" + one), true))
            .toList();
    String text = TrustList.EMPTY.with(many, Instant.now()).text();
    SignedList genuine = SignedList.of(TrustList.EMPTY, key("b"));
    SignedList forged = new SignedList(text, genuine.signer(), genuine.signature());

    HostileInput.assertWithin(
        text.length() + (512 << 10),
        new byte[0],
        _ -> assertThat(forged.verified(file, a.list())).isEmpty());
  }

  @Test
  void noDamagedListIsAccepted() throws IOException {
    TrustList list =
        listWith(
            EVE,
            SignedList.endorse(key("new").digest(), key("b")),
            SignedList.endorse(key("newer").digest(), key("new")),
            SignedList.endorse(key("b").digest(), key("newer")));
    SignedList genuine = SignedList.of(list, key("newer"));
    assertThat(genuine.verified(file, a.list())).contains(list);

    HostileInput.check(
        List.of(NodeJson.write(genuine).getBytes(StandardCharsets.UTF_8)),
        2 << 20,
        input ->
            NodeJson.read(new String(input, StandardCharsets.UTF_8), SignedList.class)
                .verified(file, a.list())
                .ifPresent(accepted -> assertThat(accepted).isEqualTo(list)));
  }

  @Test
  void aListIsSignedAgainOnlyAfterAChange() throws IOException {
    var signer = SignedList.cached(UnaryOperator.identity());
    SignedList first = signer.apply(TrustList.EMPTY, key("a"));

    assertThat(signer.apply(TrustList.EMPTY, key("a"))).isSameAs(first);
    assertThat(signer.apply(TrustList.EMPTY, key("b")).signer()).isEqualTo(key("b").publicKey());
    assertThat(signer.apply(listWith(EVE), key("b")).text()).contains("eve");
  }

  @Test
  void aRemovedNodeStaysRemovedIfTheLedgerDoesNotAnswer() throws Exception {
    a.change(() -> List.of(new TrustEntry.Removal(B, true)));
    MemberCommands commands = new MemberCommands(a, () -> Optional.of(Set.of(A, W)));

    assertThatThrownBy(() ->
            commands.give(
                new Command.AddNode(B, true, "ann"),
                _ -> {
                  assertThat(a.list().isRemoved(B)).isFalse();
                  throw new CompletionException(new TimeoutException());
                }))
        .hasCauseInstanceOf(TimeoutException.class);

    assertThat(a.list().isRemoved(B)).isTrue();
  }

  @Test
  void aWitnessCannotAddAnEntry() throws Exception {
    SignedList genuine = SignedList.of(TrustList.EMPTY, key("b"));

    a.accept(SignedList.of(listWith(EVE), key("w")));
    a.accept(
        SignedList.of(
            listWith(EVE, SignedList.endorse(key("new").digest(), key("w"))), key("new")));
    a.accept(new SignedList(listWith(EVE).text(), genuine.signer(), genuine.signature()));

    assertThat(a.list()).isEqualTo(TrustList.EMPTY);
    assertThatThrownBy(() -> open(W).change(() -> List.of(EVE))).hasMessageContaining("witness");
  }

  @Test
  void aRevocationWinsOverAFileAndOverAReplay() throws Exception {
    SignedList earlier = SignedList.of(listWith(EVE), key("b"));
    a.accept(earlier);
    assertThat(a.security().tokens()).containsOnlyKeys("ann", "eve");

    a.change(() -> Tokens.revoke(a, "ann"));
    a.change(() -> Tokens.revoke(a, "eve"));
    TrustStore restarted = open(A);
    restarted.accept(earlier);

    assertThat(restarted.security().tokens()).isEmpty();
  }

  @Test
  void aWitnessPassesOnWhatADataNodeSigned() throws Exception {
    open(W).accept(SignedList.of(listWith(EVE), key("b")));

    a.accept(open(W).relayed().orElseThrow());

    assertThat(a.security().tokens()).containsKey("eve");
  }

  @Test
  void aNodeThatWasDownTrustsAnEndorsedKey() throws Exception {
    replaceB();
    TrustStore late = open(W);

    late.accept(SignedList.of(a.list(), key("new")));

    assertThat(late.get()).isEqualTo(a.get());
    assertThat(late.security().validKeys(B)).containsExactly(key("new").digest());
  }

  @Test
  void aReplacedOrRemovedMachineCannotSign() throws Exception {
    replaceB();
    a.accept(SignedList.of(listWith(EVE), key("b")));
    a.change(() -> List.of(new TrustEntry.Removal(B, true)));
    a.accept(SignedList.of(listWith(EVE), key("new")));

    assertThat(a.security().tokens()).containsOnlyKeys("ann");
    assertThat(a.security().keys()).containsOnlyKeys(A, W);
  }

  private void exclude(NodeId node) throws Exception {
    a.change(() -> new TrustOverlay(file, a.list(), A).exclusion(node));
  }

  @Test
  void anExcludedNodeKeepsItsPlaceButNoKey() throws Exception {
    KeyDigest next = key("new").digest();
    TrustEntry changing = new TrustEntry.Keys(B, key("b").digest(), Optional.of(next), 1);
    a.change(() -> List.of(changing));

    exclude(B);
    a.accept(SignedList.of(listWith(EVE), key("b")));
    a.accept(SignedList.of(listWith(EVE), key("new")));

    assertThat(open(A).get().isExcluded(B)).isTrue();
    assertThat(a.get().databases()).isEqualTo(file.databases());
    assertThat(a.list().isRevoked(next)).isTrue();
    assertThat(a.security().tokens()).containsOnlyKeys("ann");
    assertThat(new TrustOverlay(file, a.list(), A).exclusion(B)).isEmpty();
  }

  @Test
  void theReplacementOfAnExcludedNodeCanBeExcludedToo() throws Exception {
    exclude(B);
    var machine =
        new InvitedMachine(
            ORDERS, B, NodeRole.DATA, "10.0.0.2", key("new").digest(), true, a.security().key(B));
    a.change(() -> machine.entries(new TrustOverlay(file, a.list(), A)));
    assertThat(a.security().validKeys(B)).containsExactly(machine.key());

    exclude(B);

    assertThat(a.get().isExcluded(B)).isTrue();
  }

  @Test
  void aReturningNodeIgnoresAnExcludedOneThatAnswersFirst() throws Exception {
    SignedList stolen = SignedList.of(listWith(EVE), key("b"));
    exclude(B);
    TrustStore late = open(W);
    CatchUp catchUp = new CatchUp(late);

    catchUp.receive(stolen);
    catchUp.receive(SignedList.of(a.list(), key("a")));
    catchUp.merge();

    assertThat(late.list()).isEqualTo(a.list());
  }

  @Test
  void aKeyWithoutAMemberIsShown() throws Exception {
    NodeKeys shown = new NodeKeys(a, () -> Optional.of(Set.of(A, W)));
    assertThat(shown.withoutMember()).contains(List.of(B));
    assertThat(shown.list())
        .extracting(NodeKeys.View::state)
        .containsExactly("member", "not-a-member", "member");
    assertThat(new NodeKeys(a, Optional::empty).list())
        .allMatch(one -> one.state().equals("unknown"));

    exclude(B);

    assertThat(shown.withoutMember()).contains(List.of());
    assertThat(shown.excludedWarning()).get().asString().contains("has excluded b;");
  }

  @Test
  void theSecondOfTwoInvitationsIsRefused() throws Exception {
    replaceB();

    assertThatThrownBy(this::replaceB).hasMessageContaining("another machine has become b");
  }

  @Test
  void aFileOverridesTheListOnlyWithAnotherAddress() throws Exception {
    replaceB();
    assertThat(a.get().node(B).map(NodeSettings::host)).contains("10.0.0.9");

    configure(FILE.replace("10.0.0.", "10.1.0."));

    assertThat(a.refresh()).isEmpty();
    assertThat(a.get().node(B).map(NodeSettings::host)).contains("10.1.0.2");
  }

  @Test
  void aDamagedListIsNeverTakenForAnEmptyOne() throws Exception {
    Files.writeString(directory.resolve("a"), "");

    assertThatThrownBy(() -> open(A)).hasMessageContaining("is damaged; copy it from a data node");
  }
}
