package dev.regent.simulation.search.model;

/**
 * The bounds of a ledger search. It has three voters, or four if the voters change. Only the data
 * node a and the witness w stand for election.
 *
 * @param change the change of the voters during the search
 * @param candidacies the total number of candidacies
 * @param commands the total number of commands that an operator gives to leaders
 * @param crashes how often a daemon crashes, possibly while it writes, and keeps its journal
 * @param losses how often a voter returns without its journal, as a learner (L6)
 * @param refusals whether a voter's refusal is delivered when it rejects a candidate's request for
 *     votes (Prepare) or a leader's entry (Accept). Without refusals, a candidate learns less about
 *     higher terms, so two candidates choose the same term more often.
 * @param mostStates the number of states at which the search gives up
 */
public record LedgerBounds(
    VoterChange change,
    int candidacies,
    int commands,
    int crashes,
    int losses,
    boolean refusals,
    long mostStates)
    implements Bounds {}
