package io.trireme.chaostests.faults;

import io.trireme.chaostests.controllers.ObjectHistory;
import io.trireme.chaostests.controllers.ObjectId;
import io.trireme.chaostests.controllers.Rules;

import java.io.IOException;

/**
 * Something that controllers do for a while, again and again, while their leaders are lost. Each
 * round begins when the last is done.
 */
interface ControllerWork {
    /**
     * Asks for the next round.
     *
     * @param round from 1
     */
    void begin(int round) throws IOException, InterruptedException;

    /** Whether all that was asked for is there. */
    boolean done(ObjectHistory history);

    /** Whether the rules are about an object. */
    boolean concerns(ObjectId id);

    /** New rules for the history from the first round on. */
    Rules rules();
}
