package dev.regent.controller.serialization;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import dev.regent.protocol.DatabaseName;
import dev.regent.protocol.Member;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.Revision;
import dev.regent.protocol.ServerSettings;
import dev.regent.protocol.SyncSet;
import dev.regent.protocol.SystemId;
import dev.regent.protocol.Voter;
import dev.regent.protocol.Zone;
import dev.regent.protocol.command.Command;
import dev.regent.protocol.event.GrantCandidate;
import dev.regent.protocol.event.LedgerEvent;
import dev.regent.protocol.journal.Entry;
import dev.regent.protocol.journal.JournalEvent;
import dev.regent.protocol.message.Envelope;
import dev.regent.protocol.message.Message;
import dev.regent.protocol.message.VoterHealth;
import dev.regent.protocol.order.Order;
import dev.regent.protocol.order.SignedOrder;
import dev.regent.protocol.state.Scheduled;
import dev.regent.protocol.text.Limit;
import java.lang.reflect.Field;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Inflates a specimen of every message as far as it can go, and checks that it still fits a frame.
 * Every text exceeds its limit and is malformed. A list needs a {@link Limit} or a known length.
 */
@Tag("process")
class LargestMessageTest {
  private static final long FRAME_BYTES =
      ConfigFactory.parseResources("regent-akka.conf")
          .getBytes("akka.remote.artery.advanced.maximum-frame-size");
  private static final int ENVELOPES_IN_A_BUNDLE = 16;
  private static final int AKKA_HEADER_BYTES = 1024;

  /** By their element, the lists whose length the rules of membership and of the ledger limit. */
  private static final Map<Class<?>, Integer> KNOWN_LENGTHS =
      Map.of(
          Voter.class, 9,
          VoterHealth.class, 9,
          NodeId.class, 17,
          Member.class, 17,
          GrantCandidate.class, 17,
          Scheduled.class, 8,
          Revision.class, 6,
          SignedOrder.Stored.class, Order.Subject.values().length,
          Entry.Receipt.class, Entry.RECEIPTS);

  private static final String RULES = "#".repeat(ServerSettings.MAX_RULES_BYTES);
  private static final SortedMap<String, String> PARAMETERS = parameters();

  private int nodes;

  @Test
  void theLargestMessageOfEachTypeFitsAFrame() throws ReflectiveOperationException {
    for (Object specimen : Specimens.of(Envelope.class)) {
      Envelope largest = (Envelope) inflate(specimen, true);
      assertThat(WireFormat.encode(largest).length + AKKA_HEADER_BYTES)
          .as(largest.message().getClass().getName())
          .isLessThan((int) FRAME_BYTES);
    }
  }

  @Test
  void aBundleOfTheLargestOrdinaryMessagesFitsAFrameAndCanBeRead()
      throws ReflectiveOperationException {
    for (Object specimen : Specimens.of(Envelope.class)) {
      Envelope largest = (Envelope) inflate(specimen, false);
      byte[] bytes = WireFormat.encode(largest);
      assertThat(WireFormat.decode(bytes, WireFormat.manifest(largest)))
          .isInstanceOf(Envelope.class);
      int together = largest.message().isBulky() ? 1 : ENVELOPES_IN_A_BUNDLE;
      assertThat(together * bytes.length + AKKA_HEADER_BYTES)
          .as(largest.message().getClass().getName())
          .isLessThan((int) FRAME_BYTES);
    }
  }

  @Test
  void malformedUnicodeIsStoredWithAReplacementCharacter() {
    Entry like = Specimens.one(Entry.class);
    var set = new TreeMap<>(Map.of("name\ud800", "\udc00value"));
    var event = new LedgerEvent.ParametersChanged(set, List.of(), "ann\ud800");
    var stored =
        new JournalEvent.EntryAccepted(
            new Entry(
                like.revision(),
                like.previous(),
                event,
                like.state(),
                like.at(),
                like.turns(),
                like.receipts()));

    var read =
        (JournalEvent.EntryAccepted)
            WireFormat.decode(WireFormat.encode(stored), WireFormat.manifest(stored));

    assertThat(read.entry().event())
        .isEqualTo(
            new LedgerEvent.ParametersChanged(
                new TreeMap<>(Map.of("name\ufffd", "\ufffdvalue")), List.of(), "ann\ufffd"));
  }

  @Test
  void settingsAndRulesAreNeverShortened() {
    var settings = new ServerSettings(Revision.NONE, PARAMETERS, Optional.of(RULES));
    var command =
        new Command.Signed(new Command.SetAccessRules(Optional.of(RULES), "ann"), settings);
    NodeId node = new NodeId("a");
    var sent =
        new Envelope(
            new DatabaseName("orders"),
            Optional.empty(),
            node,
            node,
            new Message.CommandRequest(1, command, Optional.empty()));

    assertThat(settings.exceededLimit()).isEmpty();
    assertThat(WireFormat.decode(WireFormat.encode(sent), WireFormat.manifest(sent)).equals(sent))
        .isTrue();
  }

  private Object inflate(Object value, boolean large) throws ReflectiveOperationException {
    return switch (value) {
      case NodeId _ -> newNode();
      case Zone _ -> new Zone("z".repeat(40));
      case DatabaseName _, SystemId _, SyncSet _ -> value;
      case ServerSettings settings -> settings(settings, large);
      case Command.Schedule _, Scheduled _, LedgerEvent.CommandScheduled _ -> record(value, false);
      case Record _ -> record(value, large);
      case Object _ -> value;
    };
  }

  private NodeId newNode() {
    nodes++;
    return new NodeId("n%039d".formatted(nodes));
  }

  private static ServerSettings settings(ServerSettings like, boolean large) {
    return large
        ? new ServerSettings(like.since(), PARAMETERS, Optional.of(RULES), like.signature())
        : new ServerSettings(
            like.since(),
            new TreeMap<>(),
            Optional.of("\u20ac".repeat(ServerSettings.MAX_SMALL_CHARACTERS)),
            like.signature());
  }

  private Object record(Object value, boolean large) throws ReflectiveOperationException {
    List<Object> values = new ArrayList<>();
    List<Class<?>> types = new ArrayList<>();
    for (RecordComponent component : value.getClass().getRecordComponents()) {
      Field field = value.getClass().getDeclaredField(component.getName());
      values.add(component(field, component.getAccessor().invoke(value), large));
      types.add(component.getType());
    }
    return value
        .getClass()
        .getConstructor(types.toArray(Class<?>[]::new))
        .newInstance(values.toArray());
  }

  private Object component(Field field, Object value, boolean large)
      throws ReflectiveOperationException {
    Optional<Limit> limit = Optional.ofNullable(field.getAnnotation(Limit.class));
    int bytes = limit.map(Limit::bytes).orElse(Limit.NAME_BYTES);
    return switch (value) {
      case Optional<?> some when some.isPresent() ->
          Optional.of(component(field, some.get(), large));
      case SortedMap<?, ?> _ when large -> PARAMETERS;
      case List<?> _ when bytes == Limit.NONE ->
          large ? List.of("n".repeat(ServerSettings.MAX_PARAMETERS_BYTES)) : value;
      case String _ when bytes == Limit.NONE -> large ? RULES : value;
      case String _ -> "\ud800\u20ac".repeat(bytes / 2);
      case List<?> list when !list.isEmpty() -> {
        List<Object> longest = new ArrayList<>();
        while (longest.size() < length(field, limit, list.getFirst())) {
          longest.add(component(field, list.getFirst(), large));
        }
        yield longest;
      }
      case Object _ -> inflate(value, large);
    };
  }

  private static int length(Field field, Optional<Limit> limit, Object element) {
    return limit
        .map(Limit::items)
        .filter(items -> items != Limit.NONE)
        .map(items -> items + 1)
        .or(() -> Optional.ofNullable(KNOWN_LENGTHS.get(element.getClass())))
        .orElseThrow(() -> new AssertionError(field + " has no limit"));
  }

  /** As many as the limit allows. */
  private static SortedMap<String, String> parameters() {
    SortedMap<String, String> parameters = new TreeMap<>();
    for (int i = 0; i < ServerSettings.MAX_PARAMETERS_BYTES / 1024; i++) {
      parameters.put("app.s%05d".formatted(i), "v".repeat(1024 - 16));
    }
    return parameters;
  }
}
