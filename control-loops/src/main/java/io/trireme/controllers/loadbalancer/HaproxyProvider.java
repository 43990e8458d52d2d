package io.trireme.controllers.loadbalancer;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServicePort;
import io.trireme.common.io.Durable;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * A provider that configures an HAProxy on this machine, with a file for each Service. HAProxy
 * listens at addresses of a pool, and connects to the node ports. A file that it rejects is taken
 * back, so one Service cannot keep the others from changing.
 */
public final class HaproxyProvider implements LoadBalancerProvider {
    private static final String CONFIG = ".cfg";

    /** Marks a file that HAProxy may not have loaded. HAProxy reads only {@code *.cfg}. */
    private static final String PENDING = ".pending";

    private final AddressPool pool;
    private final Path directory;
    private final HaproxyMaster master;
    private List<Node> nodes = List.of();

    private HaproxyProvider(AddressPool pool, Path directory, HaproxyMaster master) {
        this.pool = pool;
        this.directory = directory;
        this.master = master;
    }

    /**
     * @param pool addresses of this machine
     * @param directory HAProxy must load it, with {@code -f DIRECTORY}
     * @param masterSocket of HAProxy's option {@code -S}
     */
    public static HaproxyProvider open(AddressPool pool, Path directory, Path masterSocket)
            throws IOException {
        if (!Files.isDirectory(directory) || !Files.isWritable(directory)) {
            throw new IOException(directory + " is not a writable directory");
        }
        // A killed process may have left a file that HAProxy rejects. The Service gets a new one.
        try (var markers = Files.newDirectoryStream(directory, "*" + PENDING)) {
            for (Path marker : markers) {
                String name = marker.getFileName().toString();
                Files.deleteIfExists(
                        directory.resolve(
                                name.substring(0, name.length() - PENDING.length()) + CONFIG));
                Files.delete(marker);
            }
        }
        return new HaproxyProvider(pool, directory, new HaproxyMaster(masterSocket));
    }

    @Override
    public void useNodes(List<Node> current) {
        nodes = current;
    }

    @Override
    public boolean isProxy() {
        return true;
    }

    @Override
    public boolean isEnsured(Service service, List<Service> services) {
        List<String> addresses = PoolPlan.addresses(service);
        return HaproxyPlan.findObjection(service).isEmpty()
                && PoolPlan.of(pool, service, services).equals(new Outcome.Balanced(addresses))
                && find(service).equals(Optional.of(HaproxyPlan.text(service, addresses, nodes)));
    }

    @Override
    public Outcome ensure(Service service, List<Service> services) throws InterruptedException {
        Outcome outcome =
                HaproxyPlan.findObjection(service)
                        .<Outcome>map(Outcome.Refused::new)
                        .orElseGet(() -> PoolPlan.of(pool, service, services));
        if (!(outcome instanceof Outcome.Balanced(List<String> addresses))) {
            return outcome;
        }
        Optional<String> failure = findBindFailure(service, addresses);
        if (failure.isPresent()) {
            return new Outcome.Refused(failure.get());
        }
        deleteEarlierHolders(service, addresses);
        return load(service, Optional.of(HaproxyPlan.text(service, addresses, nodes)))
                ? outcome
                : new Outcome.Refused("HAProxy rejected the configuration; its log has the cause");
    }

    private Optional<String> findBindFailure(Service service, List<String> addresses) {
        String loaded = find(service).orElse("");
        for (String address : addresses) {
            for (ServicePort port : service.getSpec().getPorts()) {
                if (!HaproxyPlan.listensAt(loaded, address, port.getPort())) {
                    Optional<String> failure = BindCheck.findFailure(address, port.getPort());
                    if (failure.isPresent()) {
                        return failure;
                    }
                }
            }
        }
        return Optional.empty();
    }

    /**
     * Another file has the address if its Service's status was never written, or its finalizer was
     * removed by force. HAProxy would split the connections between both Services.
     */
    private void deleteEarlierHolders(Service service, List<String> addresses) {
        try (var files = Files.newDirectoryStream(directory, "*" + CONFIG)) {
            for (Path other : files) {
                String text = find(other).orElse("");
                if (!other.equals(file(service, CONFIG))
                        && addresses.stream().anyMatch(one -> HaproxyPlan.listensAt(text, one))) {
                    Files.deleteIfExists(other);
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e.getMessage(), e);
        }
    }

    @Override
    public void remove(Service service) throws InterruptedException {
        if (!load(service, Optional.empty())) {
            throw new IllegalStateException("HAProxy cannot reload; its log has the cause");
        }
    }

    /** Returns whether HAProxy runs with this text. If not, the previous file is back. */
    private boolean load(Service service, Optional<String> text) throws InterruptedException {
        Optional<String> previous = find(service);
        Path marker = file(service, PENDING);
        boolean loaded = false;
        try {
            Files.writeString(marker, "");
            try {
                store(service, text);
                loaded = master.reload();
            } finally {
                if (!loaded) {
                    store(service, previous);
                }
                Files.delete(marker);
            }
            return loaded;
        } catch (IOException e) {
            throw new UncheckedIOException(e.getMessage(), e);
        }
    }

    private void store(Service service, Optional<String> text) throws IOException {
        if (text.isEmpty()) {
            Files.deleteIfExists(file(service, CONFIG));
        } else {
            Durable.write(file(service, CONFIG), text.get());
        }
    }

    private Optional<String> find(Service service) {
        return find(file(service, CONFIG));
    }

    private static Optional<String> find(Path file) {
        try {
            // An operator's own file may have any encoding.
            return Optional.of(Files.readString(file, StandardCharsets.ISO_8859_1));
        } catch (NoSuchFileException _) {
            return Optional.empty();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Path file(Service service, String suffix) {
        return directory.resolve(HaproxyPlan.name(service) + suffix);
    }
}
