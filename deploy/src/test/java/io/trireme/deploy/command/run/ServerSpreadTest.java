package io.trireme.deploy.command.run;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

import java.net.URI;
import java.util.List;

final class ServerSpreadTest {
    @Test
    void nodesAlternateBetweenReadyServersAndKeepTheOthersAsFallbacks() {
        URI down = URI.create("https://a.test");
        URI one = URI.create("https://b.test");
        URI other = URI.create("https://c.test");
        var spread = new ServerSpread(List.of(one, other), List.of(down, one, other));

        assertEquals(List.of(one, other, down), spread.order(0));
        assertEquals(List.of(other, one, down), spread.order(1));
        assertEquals(spread.order(0), spread.order(2));
    }

    @Test
    void nodesOfOneServerHaveDifferentFallbacks() {
        URI a = URI.create("https://a.test");
        URI b = URI.create("https://b.test");
        URI c = URI.create("https://c.test");
        var spread = new ServerSpread(List.of(a, b, c), List.of(a, b, c));

        assertEquals(List.of(a, b, c), spread.order(0));
        assertEquals(List.of(a, c, b), spread.order(3));
    }
}
