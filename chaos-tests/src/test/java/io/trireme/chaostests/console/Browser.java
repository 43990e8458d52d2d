package io.trireme.chaostests.console;

import static org.awaitility.Awaitility.await;

import io.trireme.chaostests.cluster.RunningCommand;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Headless Chromium, driven over the WebDriver protocol. It can reach only 127.0.0.1. */
public final class Browser implements AutoCloseable {
    /** WebDriver's code of the Enter key. */
    public static final String ENTER = "\uE007";

    private static final JsonMapper JSON = JsonMapper.builder().build();
    private static final Duration LIMIT = Duration.ofSeconds(90);
    private static final String STARTED = "ChromeDriver was started successfully on port ";

    private final HttpClient http = HttpClient.newHttpClient();
    private final RunningCommand driver;
    private String base;

    private Browser(RunningCommand driver) {
        this.driver = driver;
    }

    /**
     * @param directory for the browser's profile and temporary files
     */
    public static Browser open(Path directory) throws IOException, InterruptedException {
        var command = List.of(require("chromedriver", "chromium-driver"), "--port=0");
        var environment = Map.of("HOME", directory.toString(), "TMPDIR", directory.toString());
        var browser = new Browser(RunningCommand.start(command, environment, ""));
        try {
            browser.startSession();
            return browser;
        } catch (IOException | InterruptedException | RuntimeException | AssertionError e) {
            browser.close();
            throw e;
        }
    }

    private void startSession() throws IOException, InterruptedException {
        String started =
                driver.awaitLine(line -> line.startsWith(STARTED), LIMIT)
                        .orElseThrow(() -> new AssertionError("chromedriver: " + driver.lines()));
        base = "http://127.0.0.1:" + started.replaceAll("\\D", "") + "/session";
        var arguments =
                new ArrayList<>(
                        List.of(
                                "--headless",
                                "--window-size=1440,1100",
                                "--disable-gpu",
                                "--disable-quic",
                                "--disable-dev-shm-usage",
                                "--no-first-run",
                                "--disable-background-networking",
                                "--disable-component-update",
                                "--disable-sync",
                                "--no-proxy-server",
                                "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1"));
        if (System.getProperty("user.name").equals("root")) {
            arguments.add("--no-sandbox");
        }
        var options = Map.of("binary", require("chromium", "chromium"), "args", arguments);
        var capabilities =
                Map.of(
                        "acceptInsecureCerts",
                        true,
                        "goog:loggingPrefs",
                        Map.of("browser", "WARNING"),
                        "goog:chromeOptions",
                        options);
        var session = post("", Map.of("capabilities", Map.of("alwaysMatch", capabilities)));
        base += "/" + session.path("sessionId").asString();
    }

    private static String require(String program, String debianPackage) {
        return Stream.of(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator, -1))
                .map(directory -> Path.of(directory, program))
                .filter(Files::isExecutable)
                .findFirst()
                .orElseThrow(() ->
                        new AssertionError(
                                "%s is missing: install %s, or run ./trireme test"
                                        .formatted(program, debianPackage)))
                .toString();
    }

    /** Loads a page in a window of its own, so that it stays visible beside the others. */
    public Window open(URI url) throws IOException, InterruptedException {
        var window =
                new Window(post("/window/new", Map.of("type", "window")).path("handle").asString());
        window.send("/url", Map.of("url", url.toString()));
        return window;
    }

    /** Script errors and policy violations since the last call, without failed requests. */
    public List<String> errors() throws IOException, InterruptedException {
        return post("/se/log", Map.of("type", "browser"))
                .valueStream()
                .filter(entry -> !entry.path("source").asString("").equals("network"))
                .map(entry -> entry.path("message").asString())
                .toList();
    }

    /** A window with one page. */
    public final class Window {
        private final String handle;

        private Window(String handle) {
            this.handle = handle;
        }

        /** Runs the body of a function in the page, and returns its result. */
        public JsonNode run(String script, Object... arguments)
                throws IOException, InterruptedException {
            return send("/execute/sync", Map.of("script", script, "args", List.of(arguments)));
        }

        /** The text of all elements that match, with single spaces. */
        public String text(String selector) throws IOException, InterruptedException {
            return run(
                            "return [...document.querySelectorAll(arguments[0])].map(e => e.innerText).join(' ')",
                            selector)
                    .asString()
                    .replaceAll("\\s+", " ");
        }

        /** Waits until the text of the elements contains the wanted text. */
        public void awaitText(String selector, String wanted) {
            await(selector + " to show " + wanted)
                    .atMost(LIMIT)
                    .pollInSameThread()
                    .until(() -> text(selector), text -> text.contains(wanted));
        }

        /** Focuses an element and presses keys. */
        public void type(String selector, String keys) throws IOException, InterruptedException {
            var found = send("/element", Map.of("using", "css selector", "value", selector));
            String element = found.iterator().next().asString();
            post("/element/" + element + "/value", Map.of("text", keys));
        }

        /** Gives the page the screen of a phone. */
        public void emulatePhone() throws IOException, InterruptedException {
            var screen =
                    Map.of("width", 375, "height", 800, "deviceScaleFactor", 1, "mobile", true);
            send(
                    "/goog/cdp/execute",
                    Map.of("cmd", "Emulation.setDeviceMetricsOverride", "params", screen));
        }

        public void reload() throws IOException, InterruptedException {
            send("/refresh", Map.of());
        }

        public void screenshot(Path file) throws IOException, InterruptedException {
            var command = Map.of("cmd", "Page.captureScreenshot", "params", Map.of());
            String png = send("/goog/cdp/execute", command).path("data").asString();
            Files.createDirectories(file.getParent());
            Files.write(file, Base64.getDecoder().decode(png));
        }

        private JsonNode send(String path, Object body) throws IOException, InterruptedException {
            post("/window", Map.of("handle", handle));
            return post(path, body);
        }
    }

    private JsonNode post(String path, Object body) throws IOException, InterruptedException {
        var request =
                HttpRequest.newBuilder(URI.create(base + path))
                        .version(HttpClient.Version.HTTP_1_1)
                        .timeout(LIMIT)
                        .POST(HttpRequest.BodyPublishers.ofByteArray(JSON.writeValueAsBytes(body)));
        var response = http.send(request.build(), HttpResponse.BodyHandlers.ofByteArray());
        JsonNode value = JSON.readTree(response.body()).path("value");
        if (response.statusCode() != 200) {
            throw new AssertionError(path + ": " + value.path("message").asString(""));
        }
        return value;
    }

    /** Kills the driver and the browser, and waits until none of them can write a file. */
    @Override
    public void close() {
        var processes =
                ProcessHandle.of(driver.pid()).stream()
                        .flatMap(ProcessHandle::descendants)
                        .toList();
        processes.forEach(ProcessHandle::destroyForcibly);
        driver.close();
        http.close();
        // A process that has exited but was not reaped has no command line.
        await("Chromium to exit")
                .atMost(LIMIT)
                .until(() -> processes.stream().allMatch(one -> one.info().command().isEmpty()));
    }
}
