package io.trireme.chaos.report;

import static io.trireme.chaos.report.Results.run;
import static io.trireme.chaos.report.Results.scenario;
import static io.trireme.chaos.report.Verdict.FAILED;
import static io.trireme.chaos.report.Verdict.NOT_RUN;
import static io.trireme.chaos.report.Verdict.PASSED;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.List;
import java.util.OptionalInt;

import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.xpath.XPathFactory;

/** The page is well-formed XML as well, so these tests read it with an XML parser. */
final class ReportTest {
    private static final List<String> FILES = List.of("index.html", "report.json", "junit.xml");

    @TempDir private Path directory;

    @Test
    void pageLeadsWithTheLevelAndWhatTheNextNeeds() throws Exception {
        Report.write(
                run(
                        scenario(0, PASSED),
                        ScenarioResult.notRun("backup", OptionalInt.of(1), "", "needs a disk")),
                directory);

        assertEquals("This cluster reaches level 0", html("//h1"));
        assertEquals("Level 1 was not run: needs a disk", html("//*[@id='summary']/p"));
        assertEquals("1", html("count(//figure)"));
    }

    @Test
    void killsAndSilenceAreListedApart() throws Exception {
        Report.write(run(scenario(0, PASSED)), directory);

        assertEquals("420 ms", html("//tbody[@class='kill']/tr[2]/td[1]"));
        assertEquals("–", html("//tbody[@class='kill']/tr[2]/td[3]"));
        assertEquals("over 3.0 s", html("//tbody[@class='silence']/tr[2]/td[3]"));
    }

    @Test
    void chartHasALogarithmicScaleAGapForTheOutageAndTheFaults() throws Exception {
        Report.write(run(scenario(0, PASSED)), directory);

        // The lowest median, 10 ms, is at 190 and 1 s at 26, so 100 ms is halfway between.
        assertEquals("M105.0 190.0h0M415.0 108.0h0", html("//path[@class='median writes']/@d"));
        assertEquals("20.00%", html("//g[@class='fault kill']/rect/@x"));
        assertEquals("30.00%", html("//g[@class='fault kill']/rect/@width"));
        assertEquals("30.00%", html("//rect[@class='errors unknown']/@x"));
    }

    @Test
    void policyAllowsOnlyThePagesOwnStyleSheet() throws Exception {
        Report.write(run(scenario(0, FAILED)), directory);

        byte[] hash = MessageDigest.getInstance("SHA-256").digest(html("//style").getBytes(UTF_8));
        assertEquals(
                "default-src 'none'; style-src 'sha256-%s'; base-uri 'none'; form-action 'none'"
                        .formatted(Base64.getEncoder().encodeToString(hash)),
                html("//meta[@http-equiv='Content-Security-Policy']/@content"));
        assertEquals(
                "0",
                html("count(//script | //@style | //@src | //@href[not(starts-with(., '#'))])"));
    }

    @Test
    void junitHasFailuresAndSkipsWhatWasNotRun() throws Exception {
        Report.write(
                run(scenario(0, PASSED), scenario(1, FAILED), scenario(2, NOT_RUN)), directory);

        assertEquals("3 1 1", junit("concat(//@tests, ' ', //@failures, ' ', //@skipped)"));
        assertEquals("text-1", junit("//testcase[failure]/@name"));
        assertEquals("text-2", junit("//testcase[@name='text-2']/skipped/@message"));
        assertEquals("9223372036854775807", junit("//property[@name='seed']/@value"));
    }

    @Test
    void jsonHasTheOutagesAndTheTimeline() throws IOException {
        Report.write(run(scenario(0, PASSED), scenario(1, FAILED)), directory);

        JsonNode json = json();
        assertEquals("failed", json.path("verdict").asString());
        assertEquals(0, json.required("levelReached").asInt());
        assertEquals(1, json.at("/scenarios/1/operations/lost").asInt());
        assertEquals(
                "{\"seconds\":0.42,\"recovered\":true}",
                json.at("/scenarios/0/faults/1/outages/writes").toString());
        assertTrue(json.at("/scenarios/0/faults/1/outages/reads").isNull());
        assertEquals(
                """
                {"of":"writes","startSeconds":1.0,"ok":3,"failed":0,"unknown":0,\
                "medianMillis":10.0,"maxMillis":40.0}\
                """,
                json.at("/scenarios/0/timeline/buckets/0").toString());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "<script>alert(1)</script>",
                "</title></svg></style><img src=x onerror=alert(1)>",
                "\" onload=\"alert(1)\" '",
                "]]><!-- &amp; &x; %s $1 \\",
                "two\nlines\tand a tab, 船 🚣"
            })
    void markupStaysText(String text) throws Exception {
        writeEverywhere("plain");
        String elements = html("count(//* | //@*)") + junit("count(//* | //@*)");

        writeEverywhere(text);

        assertEquals(elements, html("count(//* | //@*)") + junit("count(//* | //@*)"));
        assertEquals(text, html("//pre"));
        assertEquals(text + " " + text, html("//svg//title"));
        assertTrue(html("//svg/@aria-label").endsWith(text));
        assertEquals(text, junit("//failure/@message"));
        assertEquals(text, json().at("/scenarios/0/checks/0/findings/0").asString());
    }

    @Test
    void charactersThatXmlForbidsAreSpelledOut() throws Exception {
        writeEverywhere("a\0\033[31m\uFFFF\uD800 \u202E");

        String expected = "a\\u0000\\u001B[31m\\uFFFF\\uD800 \\u202E";
        assertEquals(expected, html("//pre"));
        assertEquals(expected, junit("//testcase/@name"));
        assertEquals(expected, json().path("target").asString());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "curl -H 'Authorization: Bearer hunter2hunter2' failed",
                "trireme join --token hunter2 failed",
                "sshpass -p 'a hunter2' ssh failed",
                "IPMI_PASSWORD=hunter2 ipmitool failed",
                "https://admin:hunter2@example.com failed",
                "{\"token\": \"hunter2\"} failed",
                "client-key-data: hunter2 failed",
                "abcdef.hunter2hunter2ab failed",
                "eyJhbGci.hunter2.c2ln failed",
                "-----BEGIN EC PRIVATE KEY-----\nhunter2\n-----END EC PRIVATE KEY----- failed"
            })
    void credentialsAreMasked(String text) throws IOException {
        writeEverywhere(text);

        for (String file : FILES) {
            assertFalse(Files.readString(directory.resolve(file)).contains("hunter2"), file);
        }
        assertTrue(json().path("command").asString().matches(".*\\[redacted].* failed"));
    }

    @Test
    void emptyRunHasAllReports() throws Exception {
        Report.write(run(), directory);

        assertEquals("This run proves no level", html("//h1"));
        assertEquals("0", junit("//@tests"));
        assertTrue(json().required("levelReached").isNull());
    }

    private void writeEverywhere(String text) throws IOException {
        Report.write(
                run(text, List.of(scenario(0, FAILED, text), scenario(1, NOT_RUN, text))),
                directory);
    }

    private String html(String path) throws Exception {
        return query("index.html", path);
    }

    private String junit(String path) throws Exception {
        return query("junit.xml", path);
    }

    private String query(String file, String path) throws Exception {
        var parser = DocumentBuilderFactory.newDefaultInstance().newDocumentBuilder();
        return XPathFactory.newDefaultInstance()
                .newXPath()
                .evaluate(path, parser.parse(directory.resolve(file).toFile()));
    }

    private JsonNode json() {
        return JsonMapper.shared().readTree(directory.resolve("report.json"));
    }
}
