package io.trireme.store.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.grpc.Context;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;

final class CallsTest {
    private final List<String> seen = new ArrayList<>();

    @Test
    void aCallIsBegunOnlyWhileItsClientWaits() {
        try (var context = Context.current().withCancellation()) {
            context.run(this::call);
            assertEquals(List.of("begun", "answer", "completed"), seen);

            seen.clear();
            context.cancel(null);
            context.run(this::call);
            assertEquals(List.of("CANCELLED"), seen);
        }
    }

    private void call() {
        Calls.answer(
                new Client(),
                () -> {
                    seen.add("begun");
                    return "answer";
                });
    }

    private final class Client implements StreamObserver<String> {
        @Override
        public void onNext(String answer) {
            seen.add(answer);
        }

        @Override
        public void onError(Throwable failure) {
            seen.add(Status.fromThrowable(failure).getCode().name());
        }

        @Override
        public void onCompleted() {
            seen.add("completed");
        }
    }
}
