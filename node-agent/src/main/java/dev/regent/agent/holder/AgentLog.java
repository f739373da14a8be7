package dev.regent.agent.holder;

import dev.regent.agent.engine.Job;
import dev.regent.protocol.message.Desired;
import dev.regent.protocol.text.MessageText;

/** Describes instructions and jobs in one line of the log. */
final class AgentLog {
  private AgentLog() {}

  static String describe(Desired desired) {
    return switch (desired) {
      case Desired.Observe _ -> "Waiting for the first primary:";
      case Desired.Bootstrap _ -> "Creating the database cluster:";
      case Desired.Lead lead ->
          "Promoting to primary: timeline=%s token=%s".formatted(lead.timeline(), lead.token());
      case Desired.Serve serve ->
          "Running as primary: timeline=%s token=%s synchronous_standbys=%s required=%d"
              .formatted(
                  serve.timeline(),
                  serve.token(),
                  serve.rule().standbys(),
                  serve.rule().required());
      case Desired.HandOff handOff -> "Stopping for a switchover: target=" + handOff.target();
      case Desired.Yield yielding -> "Giving up the primary role: token=" + yielding.token();
      case Desired.Stand _ -> "Waiting for a new primary:";
      case Desired.Follow follow -> "Running as standby: primary=" + follow.primary().node();
      case Desired.Pause _ -> "Pausing automatic role changes:";
      case Desired.Resume resume -> "Resuming as primary: token=" + resume.token();
      case Desired.Retire _ -> "Stopping PostgreSQL because this node leaves the cluster:";
      case Desired.Rest _ -> "Leaving PostgreSQL alone for maintenance:";
    };
  }

  static String describe(Job job) {
    String kind = MessageText.kind(job);
    return switch (job) {
      case Job.ApplySync sync when sync.opens() -> describe(new Job.Open());
      case Job.Promote promote -> kind + " timeline=" + promote.timeline();
      case Job.Follow follow -> kind + " primary=" + follow.upstream().node();
      case Job.StopForSwitchover stop -> kind + " target=" + stop.target();
      case Job.RestoreStep step -> MessageText.name(step.kind());
      case Job.UpgradeStep step -> "upgrade-" + MessageText.name(step.kind());
      case Job _ -> kind;
    };
  }
}
