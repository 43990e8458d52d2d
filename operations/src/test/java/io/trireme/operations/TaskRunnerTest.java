package io.trireme.operations;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

final class TaskRunnerTest implements TaskSource {
    private final List<Result> results = new ArrayList<>();
    private boolean quorum = true;

    @Override
    public Optional<Claim> claim(Task.Place place, String machine) {
        return Optional.empty();
    }

    @Override
    public boolean report(Report report) throws IOException {
        if (!quorum) {
            throw new IOException("no leader");
        }
        return results.add(report.result());
    }

    @Test
    void machineIsSupervisedWhileItsTaskHasCostTheQuorum() throws Exception {
        Action change = _ -> quorum = false;
        var claim = new Claim("id", 1, 1, Task.of(Task.Place.HOST, "a", "change", Map.of()));

        new TaskRunner(this, Task.Place.HOST, "a", Map.of("change", change))
                .run(claim, () -> quorum = true);

        assertEquals(List.of(Result.DONE), results);
    }
}
