package io.trireme.chaostests.overload;

import java.io.IOException;

/** One kind of load in {@link OverloadIT}. */
interface Load {
    /** Creates the objects that the load needs and starts its clients. */
    void start(Scenario scenario) throws IOException, InterruptedException;

    /** Asserts, while all loads still run, that this one reached the servers and was handled. */
    void verify(Scenario scenario);
}
