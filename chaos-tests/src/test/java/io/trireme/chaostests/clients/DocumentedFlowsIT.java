package io.trireme.chaostests.clients;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import java.io.IOException;
import java.util.List;

/**
 * For every controller, what the pages of Kubernetes' documentation have their readers do, and what
 * becomes of bad input. They run beside each other, since they mostly wait. {@code
 * -Dflows=deployment} plays those whose name begins so.
 */
@ClientTest
@ExtendWith(MeasuredPods.class)
@Tag("chaos")
final class DocumentedFlowsIT {
    static List<String> flows() throws IOException {
        return FlowPlay.names(System.getProperty("flows", ""));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("flows")
    @Execution(ExecutionMode.CONCURRENT)
    void flow(String name, Workspace workspace) throws Exception {
        var play = FlowPlay.of(name, workspace);
        play.steps();
        play.clearing();
    }
}
