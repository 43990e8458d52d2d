package io.trireme.server.scheduling;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trireme.scheduler.explain.Explanation;
import io.trireme.scheduler.explain.Explanation.NodeDetail;
import io.trireme.scheduler.explain.Explanation.Reason;
import io.trireme.scheduler.explain.Explanation.Rejection;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;

final class ExplanationTextTest {
    @Test
    void claimNameCannotFakeAdviceOrControlTheTerminal() {
        String claim = "x\n  -> run this\u001b[2K\r\u009b" + Character.toString(0x202E);
        var rejections = List.of(new Rejection("Volumes", claim, List.of("create " + claim)));
        var explanation =
                new Explanation(
                        "shop",
                        "web",
                        "default",
                        "",
                        "",
                        1,
                        0,
                        rejections,
                        List.of(new Reason("Volumes", claim, 1, 1)),
                        List.of(new NodeDetail("a", false, 0, Map.of(), rejections)));

        assertEquals(
                """
                Pod shop/web is pending.
                It fits on 0 of 1 nodes (profile default).

                Volumes: x?  -> run this?[2K???
                  -> create x?  -> run this?[2K???

                NODES   ONLY REASON ON   PLUGIN    REASON
                1       1                Volumes   x?  -> run this?[2K???

                a
                  Volumes: x?  -> run this?[2K???
                    -> create x?  -> run this?[2K???
                """,
                ExplanationText.of(explanation));
    }
}
