package io.trireme.chaos.targets;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** The end of a fault or a stop. It is closed once. */
public interface Undo extends AutoCloseable {
    @Override
    void close() throws IOException;

    /** Something that is done to one target until it is undone. */
    interface Change<T> {
        Undo apply(T target) throws IOException;
    }

    /** Changes several targets. After a failure, the earlier ones are undone. */
    static <T> Undo all(List<T> targets, Change<T> change) throws IOException {
        var done = new ArrayList<Undo>();
        Undo all =
                () -> {
                    for (Undo one : done) {
                        one.close();
                    }
                };
        try {
            for (T target : targets) {
                done.add(change.apply(target));
            }
            return all;
        } catch (IOException | RuntimeException e) {
            try (all) {
                throw e;
            }
        }
    }
}
