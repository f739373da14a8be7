package dev.regent.controller.http.request;

import dev.regent.controller.http.upgrade.UpgradeCheck;
import dev.regent.protocol.SystemId;
import dev.regent.protocol.command.Command;
import dev.regent.protocol.command.MajorUpgradeCommand;
import dev.regent.protocol.upgrade.UpgradePlan;
import java.util.Optional;
import java.util.regex.Pattern;

/** Reads the bodies of the requests about an upgrade of PostgreSQL. */
public final class UpgradeBodies {
  private static final Pattern ID = Pattern.compile("[0-9a-f-]{1,64}");
  private static final Pattern DIRECTORY = Pattern.compile("/[^\\p{Cc}\\p{Cs}]{1,400}");
  private static final Pattern SYSTEM_ID = Pattern.compile("[0-9]{1,20}");
  private static final String DIGITS = "a system identifier as a string";

  private UpgradeBodies() {}

  static Command start(BodyFields fields) {
    String systemId = fields.required("systemId", SYSTEM_ID, DIGITS);
    var plan =
        new UpgradePlan(
            version(fields, "from"),
            version(fields, "to"),
            new SystemId(systemId.isEmpty() ? "0" : systemId));
    return fields.flag("online")
        ? new MajorUpgradeCommand.StartOnlineUpgrade(plan, fields.by())
        : new MajorUpgradeCommand.StartUpgrade(plan, fields.by());
  }

  static Command startSwitch(BodyFields fields) {
    return new MajorUpgradeCommand.SwitchUpgrade(version(fields, "to"), fields.by());
  }

  public static UpgradeCheck check(BodyFields fields) {
    return new UpgradeCheck(
        fields.required("id", ID, "up to 64 hexadecimal digits"),
        fields.word("step", UpgradeCheck.Step.class).orElse(UpgradeCheck.Step.CHECK),
        version(fields, "to"),
        fields.text("binDirectory", DIRECTORY, "an absolute directory"),
        fields.text("systemId", SYSTEM_ID, DIGITS).map(SystemId::new),
        fields.flag("online"));
  }

  private static int version(BodyFields fields, String name) {
    Optional<Integer> major = fields.number(name).filter(number -> number > 0);
    fields.require(
        major.isPresent(), "field %s must be a major version, such as 18".formatted(name));
    return major.orElse(0);
  }
}
