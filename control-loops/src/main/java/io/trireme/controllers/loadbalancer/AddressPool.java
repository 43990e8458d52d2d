package io.trireme.controllers.loadbalancer;

import io.trireme.api.names.IpAddress;
import io.trireme.api.names.IpRange;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** Addresses that may be handed out, in the order in which they are. */
public record AddressPool(List<Span> spans) {
    private static final int WIDTH_4 = 32;

    /** Addresses from one to another, both of them in it. */
    public record Span(IpAddress first, IpAddress last) {
        public Span {
            if (first.width() != last.width() || first.value().compareTo(last.value()) > 0) {
                throw new IllegalArgumentException(
                        first.canonical() + " is not before " + last.canonical());
            }
        }

        boolean holds(IpAddress address) {
            return address.width() == first.width()
                    && address.value().compareTo(first.value()) >= 0
                    && address.value().compareTo(last.value()) <= 0;
        }
    }

    public AddressPool {
        spans = List.copyOf(spans);
    }

    /**
     * A pool of networks such as {@code 192.0.2.0/24}, without the network's own address and that
     * for all in it, and of spans such as {@code 192.0.2.10-192.0.2.20}.
     *
     * @throws IllegalArgumentException naming the part that is neither
     */
    public static AddressPool parse(List<String> parts) {
        return new AddressPool(parts.stream().map(String::strip).map(AddressPool::span).toList());
    }

    private static Span span(String part) {
        int dash = part.indexOf('-');
        Optional<Span> span =
                dash < 0
                        ? IpRange.find(part).map(AddressPool::hosts)
                        : IpAddress.find(part.substring(0, dash).strip())
                                .flatMap(first ->
                                        IpAddress.find(part.substring(dash + 1).strip())
                                                .map(last -> new Span(first, last)));
        return span.orElseThrow(() ->
                new IllegalArgumentException(
                        "\""
                                + part
                                + "\" is neither a network such as 192.0.2.0/24 nor a span"
                                + " such as 192.0.2.10-192.0.2.20"));
    }

    private static Span hosts(IpRange network) {
        BigInteger last = network.size().subtract(BigInteger.ONE);
        boolean whole = network.address().width() > WIDTH_4 || last.bitLength() <= 1;
        return new Span(
                network.nth(whole ? BigInteger.ZERO : BigInteger.ONE),
                network.nth(whole ? last : last.subtract(BigInteger.ONE)));
    }

    public boolean holds(String address) {
        Optional<IpAddress> found = IpAddress.find(address);
        return found.isPresent() && spans.stream().anyMatch(span -> span.holds(found.get()));
    }

    /** Whether there are addresses of a family at all. */
    boolean hasFamily(boolean v4) {
        return spans.stream().anyMatch(span -> span.first().isV4() == v4);
    }

    /**
     * The first address of a family that is free. Asks for no more of them than are taken, and one.
     */
    Optional<String> firstFree(boolean v4, Predicate<String> taken) {
        List<Span> ofFamily = new ArrayList<>(spans);
        ofFamily.removeIf(span -> span.first().isV4() != v4);
        for (Span span : ofFamily) {
            BigInteger value = span.first().value();
            while (value.compareTo(span.last().value()) <= 0) {
                String address = new IpAddress(value, span.first().width(), false).canonical();
                if (!taken.test(address)) {
                    return Optional.of(address);
                }
                value = value.add(BigInteger.ONE);
            }
        }
        return Optional.empty();
    }
}
