package io.trireme.node.kubelet.image;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.node.cri.ContainerRuntime;
import io.trireme.node.cri.v1.Cri;
import io.trireme.node.task.Deadline;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;

/** The calls of containerd's own client, for what CRI lacks: importing and reading images. */
record Ctr(ContainerRuntime runtime) {
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(30);
    private static final Duration TRANSFER_TIMEOUT = Duration.ofHours(1);
    private static final Duration POLL_PERIOD = Duration.ofMillis(50);
    private static final int MESSAGE_BYTES_MAX = 2000;

    /** The work on one end of a pipe. It runs on a thread of its own. */
    @FunctionalInterface
    interface PipeWork<S> {
        void run(S stream) throws IOException;
    }

    /** A failure that ctr itself reported. */
    static final class FailedException extends IOException {
        private static final long serialVersionUID = 1L;

        FailedException(String message) {
            super(message);
        }
    }

    /** Imports and unpacks the images of this machine's platform from a tar stream. */
    void importArchive(PipeWork<OutputStream> writer) throws IOException, InterruptedException {
        // Without a platform, containerd 1.x also wants the manifests of compatible ones.
        run(
                List.of("images", "import", "--platform=linux/" + Manifests.ARCHITECTURE, "-"),
                TRANSFER_TIMEOUT,
                process -> {
                    Future<?> _ =
                            inBackground(() ->
                                    process.getInputStream()
                                            .transferTo(OutputStream.nullOutputStream()));
                    try (var input = new Input(process.getOutputStream())) {
                        writer.run(input);
                    } catch (InputClosedException _) {
                        // ctr has exited. Its exit code and message say why.
                    }
                });
    }

    void readBlob(String digest, PipeWork<InputStream> reader)
            throws IOException, InterruptedException {
        run(
                List.of("content", "get", digest),
                TRANSFER_TIMEOUT,
                process -> {
                    try (var output = process.getInputStream()) {
                        reader.run(output);
                    }
                });
    }

    /** The digest of the manifest or index that an image's name or ID stands for. */
    String requireTarget(String name) throws IOException, InterruptedException {
        return call("images", "list", "name==\"" + name + "\"")
                .lines()
                .map(line -> line.split("\\s+", -1))
                .filter(columns -> columns.length > 2 && columns[0].equals(name))
                .map(columns -> columns[2])
                .findFirst()
                .orElseThrow(() -> new IOException("containerd has no image " + name));
    }

    void tag(String name, String alias) throws IOException, InterruptedException {
        var _ = call("images", "tag", "--force", name, alias);
    }

    void untag(String name) throws IOException, InterruptedException {
        var _ = call("images", "remove", name);
    }

    /** containerd's CRI plugin learns of an import through an event, after ctr has exited. */
    Cri.Image awaitListed(String name) throws IOException, InterruptedException {
        for (var end = Deadline.in(CALL_TIMEOUT); !end.passed(); end.sleep(POLL_PERIOD)) {
            Optional<Cri.Image> image = runtime.findImage(name);
            if (image.isPresent()) {
                return image.get();
            }
        }
        throw new IOException(
                "containerd does not list %s after the import; is it an image for linux/%s?"
                        .formatted(name, Manifests.ARCHITECTURE));
    }

    private String call(String... arguments) throws IOException, InterruptedException {
        var output = new StringBuilder();
        run(
                List.of(arguments),
                CALL_TIMEOUT,
                process -> output.append(readStart(process.getInputStream())));
        return output.toString();
    }

    private void run(List<String> arguments, Duration timeout, PipeWork<Process> work)
            throws IOException, InterruptedException {
        String name = "ctr " + arguments.get(0) + " " + arguments.get(1);
        var global = Stream.of("ctr", "--address=" + runtime.socket(), "--namespace=k8s.io");
        Process process =
                new ProcessBuilder(Stream.concat(global, arguments.stream()).toList()).start();
        try {
            Future<String> errors = inBackground(() -> readStart(process.getErrorStream()));
            Future<Integer> exitCode =
                    inBackground(() -> {
                        try {
                            work.run(process);
                        } finally {
                            // A killed import would hold its content for a day.
                            var _ = process.waitFor(CALL_TIMEOUT);
                        }
                        return process.waitFor();
                    });
            if (exitCode.get(timeout.toMillis(), TimeUnit.MILLISECONDS) != 0) {
                throw new FailedException(name + " failed: " + errors.get().strip());
            }
        } catch (TimeoutException e) {
            throw new IOException(name + " did not finish within " + timeout.toSeconds() + " s", e);
        } catch (ExecutionException e) {
            throw e.getCause() instanceof IOException cause ? cause : new IOException(e.getCause());
        } finally {
            process.toHandle().destroyForcibly();
        }
    }

    private static String readStart(InputStream stream) throws IOException {
        try (stream) {
            String start = new String(stream.readNBytes(MESSAGE_BYTES_MAX), UTF_8);
            stream.transferTo(OutputStream.nullOutputStream());
            return start;
        }
    }

    /** Uses a platform thread, because a process's pipe would pin a virtual thread's carrier. */
    private static <T> Future<T> inBackground(Callable<T> work) {
        var task = new FutureTask<>(work);
        Thread.ofPlatform().name("ctr-pipe").daemon().start(task);
        return task;
    }

    private static final class InputClosedException extends IOException {
        private static final long serialVersionUID = 1L;

        InputClosedException(IOException cause) {
            super(cause);
        }
    }

    /** The input of ctr, whose failures must be told from those of the data's source. */
    private static final class Input extends OutputStream {
        private final OutputStream pipe;

        Input(OutputStream pipe) {
            this.pipe = pipe;
        }

        @Override
        public void write(int value) throws IOException {
            write(new byte[] {(byte) value}, 0, 1);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            try {
                pipe.write(bytes, offset, length);
            } catch (IOException e) {
                throw new InputClosedException(e);
            }
        }

        @Override
        public void close() throws IOException {
            try {
                pipe.close();
            } catch (IOException e) {
                throw new InputClosedException(e);
            }
        }
    }
}
