package dev.regent.simulation.checks;

import dev.regent.simulation.world.World;

/** All checks of one simulated world. */
public record WorldChecks(LinearLedgerCheck ledger, NothingLost rows) {
  public static WorldChecks over(World world) {
    LinearLedgerCheck ledger = new LinearLedgerCheck();
    NothingLost rows = new NothingLost(world, ledger);
    OneToken slots = new OneToken(world);
    world.watch(ledger);
    world.watch(rows);
    world.watch(new WholeHistory(world, ledger));
    world.watch(new OnePrimary(world));
    world.watch(new AuthorizedPromotionCheck(world, ledger));
    world.watch(new WithinLease(world));
    world.watch(slots);
    world.watch(new GrantAfterExpiryCheck(world, ledger, slots));
    world.watch(new DurabilityCheck(world));
    world.watch(new PaxosPromiseCheck(world));
    world.watch(new TokenUseCheck(world));
    world.watch(new SynchronousCommitCheck(world, ledger));
    world.watch(new ReceiverStaysCutCheck(world, ledger));
    world.watch(new NoNeedlessWait(world));
    world.watch(new AdviceCheck(world));
    return new WorldChecks(ledger, rows);
  }
}
