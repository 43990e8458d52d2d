package io.trireme.chaostests.controllers;

import java.util.List;

/**
 * What a history of objects must not show, whatever happened to the leaders of the controllers. One
 * for each history.
 */
public interface Rules {
    /** Looks at the next change of an object; the first is its creation. */
    void check(ObjectChange change);

    /** One sentence for each thing that was wrong so far, or is missing if this is the end. */
    List<String> violations();
}
